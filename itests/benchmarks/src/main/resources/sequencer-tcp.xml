<!-- Total order over TCP, for which JGroups has no file: its TCP defaults without Nagle's delay, its newest reliable protocols, and SEQUENCER. -->
<config xmlns="urn:org:jgroups">
    <include file="tcp-default.xml" tcp_nodelay="true" diag.enabled="false"/>
    <TCPPING async_discovery="true" initial_hosts="127.0.0.1[7800],127.0.0.2[7800],127.0.0.3[7800]" port_range="0"/>
    <MERGE3/>
    <FD_SOCK2/>
    <FD_ALL3/>
    <VERIFY_SUSPECT2/>
    <NAKACK4 use_mcast_xmit="false" capacity="8192"/>
    <UNICAST4/>
    <pbcast.GMS join_timeout="1s"/>
    <SEQUENCER/>
    <FRAG2 frag_size="60K"/>
</config>
