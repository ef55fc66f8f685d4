using Vivim.Actors.Settings;

namespace Vivim.Social.WebPush.Subscriptions;

/// <summary>
/// An item of the setting <c>web-push.services</c>. A person chooses their endpoint, so without the list they could
/// make the node call any address.
/// </summary>
/// <param name="Name">The item as the operator has written it.</param>
/// <param name="IsWildcard">Whether it stands for all names below the origin's host.</param>
internal sealed record PushService(string Name, Uri Origin, bool IsWildcard)
{
    public const string Setting = "web-push.services";

    /// <exception cref="SettingsException">An item is invalid.</exception>
    public static IReadOnlyList<PushService> ReadAll(SettingsReader reader)
    {
        var listed = reader.List(Setting).Distinct().Select(Require).ToList();

        // A push would show the service the node's address together with its onion name.
        return reader.OneOf("peers.privacy", "any", "prefer-tor", "tor-only") == "tor-only" ? [] : listed;

        PushService Require(string item) => Parse(item) ?? throw reader.Wrong(
            Setting, item, "hosts or origins, such as fcm.googleapis.com, *.push.apple.com or https://push.example:8443");
    }

    /// <summary>Returns null for an invalid item.</summary>
    public static PushService? Parse(string item)
    {
        var isWildcard = item.StartsWith("*.", StringComparison.Ordinal);
        var host = isWildcard ? item[2..] : item;
        var origin = PublicUrl.ParseOrigin(item.Contains("://", StringComparison.Ordinal) ? item : $"https://{host}");
        var isValid = origin is not null && (!isWildcard || origin.HostNameType == UriHostNameType.Dns);
        return isValid ? new PushService(item, origin!, isWildcard) : null;
    }

    public bool Serves(Uri endpoint)
    {
        if (endpoint.Scheme != Origin.Scheme || endpoint.Port != Origin.Port || endpoint.UserInfo.Length > 0) return false;
        return IsWildcard
            ? endpoint.Host.EndsWith($".{Origin.Host}", StringComparison.Ordinal)
            : endpoint.Host == Origin.Host;
    }
}
