package carousel.service.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.satellite.link.LinkSecurity;
import carousel.service.satellite.internal.config.SatelliteSettings;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** Validates a parent's {@code satellites} section and its key or certificates for {@code carousel check}. */
public final class SatellitesValidator implements SectionValidator {
    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        SatelliteSettings settings = SatelliteSettings.of(configuration);
        List<String> messages = new ArrayList<>(settings.problems());
        if (!settings.satellites().isEmpty()) {
            try {
                LinkSecurity.of(configuration, LinkSecurity.Role.PARENT);
            } catch (IOException | GeneralSecurityException e) {
                messages.add("satellites: this node cannot be a parent: " + e.getMessage());
            }
        }
        return messages;
    }
}
