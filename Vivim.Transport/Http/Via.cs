namespace Vivim.Transport.Http;

/// <summary>
/// Reads the header Via, in which each proxy notes the protocol that it has received (RFC 9110 §7.6.3).
/// </summary>
internal static class Via
{
    /// <summary>
    /// Whether the nearest proxy has received the message by HTTP/3. Only its entry, the last, can be trusted.
    /// </summary>
    public static bool EndsInHttp3(IEnumerable<string?> values)
    {
        var nearest = string.Join(',', values).Split(',')[^1].Trim();
        return nearest.Split(' ')[0] is "3" or "3.0" or "HTTP/3" or "HTTP/3.0";
    }
}
