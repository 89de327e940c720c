package carousel.knet.internal;

import carousel.api.knet.KnetSettings;

/** Holds the current settings of a link manager. Callers read them on every use and do not cache them. */
public final class CurrentSettings {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private KnetSettings settings;

    CurrentSettings(KnetSettings settings) {
        SettingsCheck.check(settings);
        this.settings = settings;
    }

    public KnetSettings get() {
        return settings;
    }

    /** Replaces the settings. If they are invalid, throws IllegalArgumentException and keeps the old ones. */
    void set(KnetSettings changed) {
        SettingsCheck.check(changed);
        settings = changed;
    }

    public boolean isMtuManual() {
        return settings.manualMtuBytes() != 0;
    }

    public long pmtudIntervalNanos() {
        return settings.pmtudIntervalMillis() * NANOS_PER_MILLI;
    }
}
