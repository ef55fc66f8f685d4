using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vivim.Actors.Settings;

namespace Vivim.Actors.Peers;

/// <summary>A user name and a password that a TURN server accepts until they expire.</summary>
public sealed record TurnCredential(string Username, string Password, DateTimeOffset Expires);

/// <summary>The section <c>ice</c>: the STUN and TURN servers of calls and of the WebRTC transport.</summary>
/// <param name="Secret">What the node shares with its TURN servers. Empty if it has none.</param>
/// <param name="IsRelayOnly">Whether everything goes through TURN, so that the other end learns no address.</param>
public sealed record IceSettings(
    IReadOnlyList<IceUrl> Servers, string Secret, TimeSpan CredentialLifetime, bool IsRelayOnly)
{
    private const int MaxServers = 8;
    private const int PseudonymBytes = 8;

    /// <summary>No servers, so only ends that reach each other's own addresses connect.</summary>
    public static IceSettings None { get; } = new([], "", TimeSpan.FromHours(12), IsRelayOnly: false);

    /// <summary>Reads the section.</summary>
    /// <exception cref="SettingsException">A value is invalid, or contradicts another.</exception>
    public static IceSettings From(SettingsReader reader)
    {
        var urls = reader.List("ice.servers");
        if (urls.Count > MaxServers)
        {
            throw reader.Wrong("ice.servers", reader.ListText("ice.servers"), $"at most {MaxServers} URLs");
        }

        var settings = new IceSettings(
            [.. urls.Select(ReadUrl)],
            reader.Secret("ice.secret"),
            reader.Duration("ice.credential-lifetime", TimeSpan.FromMinutes(1), TimeSpan.FromDays(7)),
            reader.Flag("ice.relay-only"));
        var hasTurn = settings.Servers.Any(server => server.IsTurn);
        reader.RequireTogether(
            "ice.servers",
            "ice.secret-file",
            !hasTurn || settings.Secret.Length > 0,
            "a TURN server needs its static-auth-secret, in that file or in VIVIM_ICE_SECRET");
        reader.RequireTogether(
            "ice.relay-only", "ice.servers", hasTurn || !settings.IsRelayOnly, "name a turn: server");
        return settings;

        IceUrl ReadUrl(string text) => IceUrl.Parse(text) ?? throw reader.Wrong(
            "ice.servers", text, "URLs such as stun:example.org, turn:example.org:3478 or turns:example.org");
    }

    /// <summary>
    /// Makes a credential as coturn's <c>use-auth-secret</c> checks it. The server counts its quotas by the name's
    /// pseudonym, which is the same for each credential of one user, and does not reveal who that is.
    /// </summary>
    /// <param name="user">A person's DID, or a node's peer id.</param>
    public TurnCredential IssueCredential(string user, DateTimeOffset now)
    {
        var key = Encoding.UTF8.GetBytes(Secret);
        var pseudonym = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(user)).AsSpan(0, PseudonymBytes);
        var expires = (now + CredentialLifetime).ToUnixTimeSeconds();
        var username = string.Create(CultureInfo.InvariantCulture, $"{expires}:{Convert.ToHexStringLower(pseudonym)}");
#pragma warning disable CA5350 // The servers know no other scheme, and collisions of SHA-1 do not weaken an HMAC.
        var password = HMACSHA1.HashData(key, Encoding.UTF8.GetBytes(username));
#pragma warning restore CA5350
        return new TurnCredential(
            username, Convert.ToBase64String(password), DateTimeOffset.FromUnixTimeSeconds(expires));
    }

    /// <summary>Leaves the secret out.</summary>
    public override string ToString() => string.Join(", ", Servers);
}
