using Vivim.Protocol.Input;

namespace Vivim.Actors.Settings;

/// <summary>The setting <c>public-url</c>: where people reach this operator.</summary>
public static class PublicUrl
{
    /// <summary>Reads the setting. Make a link with <c>new Uri(url, "/join")</c>.</summary>
    /// <returns>Null if it is not set.</returns>
    /// <exception cref="SettingsException">The value is not an origin.</exception>
    public static Uri? Read(SettingsReader reader)
    {
        var text = reader.Text("public-url");
        if (text.Length == 0) return null;
        return ParseOrigin(text)
            ?? throw reader.Wrong("public-url", text, "a URL without a path, such as https://vivim.example, or nothing");
    }

    /// <summary>Reads an HTTP or HTTPS URL that has only a host and a port. The result's host is in ASCII.</summary>
    /// <returns>Null for any other text.</returns>
    public static Uri? ParseOrigin(string text) =>
        HostName.TryParseUrl(text, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }
            ? url
            : null;
}
