using Vivim.Actors.Settings;

namespace Vivim.Agents.Health;

/// <summary>The section <c>network-health</c> of a node's settings.</summary>
internal sealed record HealthSettings(TimeSpan GracePeriod, TimeSpan TrialPeriod, Uri? Webhook, bool SharesSightings)
{
    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static HealthSettings From(SettingsReader settings) => new(
        settings.Duration("network-health.grace-period", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)),
        settings.Duration("network-health.trial-period", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10)),
        ReadWebhook(settings),
        settings.Flag("network-health.share-sightings"));

    /// <summary>The URL usually holds a token, so an error does not repeat it.</summary>
    private static Uri? ReadWebhook(SettingsReader settings)
    {
        const string Key = "network-health.webhook";
        var text = settings.Text(Key);
        if (text.Length == 0) return null;
        return Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" }
            ? url
            : throw settings.Wrong(Key, "…", "an http or https URL without a user name, or nothing");
    }
}
