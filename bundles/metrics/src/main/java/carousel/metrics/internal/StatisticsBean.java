package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.CmapValue.DecimalValue;
import carousel.api.cmap.CmapValue.IntegerValue;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanException;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;

/**
 * Exposes the statistics keys under one prefix as MBean attributes: {@code stats.srp.orf_token_tx} becomes {@code
 * OrfTokenTx}. Values are read on demand.
 */
final class StatisticsBean implements DynamicMBean {
    private static final long TIMEOUT_SECONDS = 5;
    private static final Pattern WORD_START = Pattern.compile("(?:^|[_.])+([a-z]?)");

    private final Cmap cmap;
    private final String prefix;

    /** The cmap key of each MBean attribute. Guarded by this. */
    private final SortedMap<String, String> keys = new TreeMap<>();

    StatisticsBean(Cmap cmap, String prefix) {
        this.cmap = cmap;
        this.prefix = prefix;
    }

    synchronized void add(String key) {
        keys.put(attributeName(key), key);
    }

    /** Removes a key and returns whether any keys remain. */
    synchronized boolean remove(String key) {
        keys.remove(attributeName(key));
        return !keys.isEmpty();
    }

    private String attributeName(String key) {
        return WORD_START
                .matcher(key.substring(prefix.length()))
                .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
    }

    private Map<String, CmapValue> read() throws MBeanException {
        try {
            return cmap.entries(CmapMap.STATS, prefix).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new MBeanException(e, "Cannot read the node's statistics: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MBeanException(e);
        }
    }

    private static Object plain(CmapValue value) {
        if (value instanceof IntegerValue integer) {
            return integer.number();
        }
        return value instanceof DecimalValue decimal ? (Object) decimal.number() : value.toString();
    }

    private synchronized String key(String attribute) throws AttributeNotFoundException {
        String key = keys.get(attribute);
        if (key == null) {
            throw new AttributeNotFoundException(attribute);
        }
        return key;
    }

    @Override
    public Object getAttribute(String attribute) throws AttributeNotFoundException, MBeanException {
        CmapValue value = read().get(key(attribute));
        if (value == null) {
            throw new AttributeNotFoundException(attribute);
        }
        return plain(value);
    }

    @Override
    public AttributeList getAttributes(String[] attributes) {
        AttributeList found = new AttributeList();
        try {
            Map<String, CmapValue> values = read();
            for (String attribute : attributes) {
                CmapValue value = values.get(key(attribute));
                if (value != null) {
                    found.add(new Attribute(attribute, plain(value)));
                }
            }
        } catch (MBeanException | AttributeNotFoundException e) {
            return found; // the DynamicMBean contract omits attributes that cannot be read
        }
        return found;
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException(attribute.getName() + " cannot be set");
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String operation, Object[] parameters, String[] signature) throws ReflectionException {
        throw new ReflectionException(new NoSuchMethodException(operation));
    }

    @Override
    public synchronized MBeanInfo getMBeanInfo() {
        MBeanAttributeInfo[] attributes = keys.entrySet().stream()
                .map(entry -> new MBeanAttributeInfo(
                        entry.getKey(), Long.class.getName(), entry.getValue(), true, false, false))
                .toArray(MBeanAttributeInfo[]::new);
        return new MBeanInfo(
                StatisticsBean.class.getName(), "Statistics of the node: " + prefix, attributes, null, null, null);
    }
}
