using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Tor;

/// <summary>
/// A connection to Tor's control port (spec.torproject.org/control-spec). It asks for no events, so each reply answers
/// the last command. Every method throws <see cref="IOException"/> with a sentence for the operator.
/// </summary>
internal sealed partial class TorControl(Stream stream, TimeProvider clock) : IAsyncDisposable
{
    private const int MaxReplyBytes = 16 << 10;
    private const int CookieBytes = 32;
    private const string NoTor = "what answers at peers.tor.control is no control port of Tor";

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);

    private readonly byte[] buffer = new byte[MaxReplyBytes];

    /// <summary>Connects and authenticates.</summary>
    public static async Task<TorControl> Open(
        EndPoint endPoint, string password, TimeProvider clock, CancellationToken cancellation)
    {
        var control = new TorControl(await TorSockets.Connect(endPoint, "peers.tor.control", cancellation), clock);
        try
        {
            await control.Authenticate(password, cancellation);
            return control;
        }
        catch
        {
            await control.DisposeAsync();
            throw;
        }
    }

    /// <summary>Publishes an onion service, which Tor withdraws when this connection ends.</summary>
    /// <param name="target">Where Tor hands the service's connections.</param>
    public async Task AddOnion(OnionKey key, EndPoint? target, CancellationToken cancellation)
    {
        var secret = Convert.ToBase64String(key.ExportExpanded());
        var reply = await Ask(
            $"ADD_ONION ED25519-V3:{secret} Port={OnionKey.Port},{TorSockets.Format(target)}", cancellation);
        if (FindValue(reply, "ServiceID") != key.ServiceId)
        {
            throw new IOException("Tor has published another onion address");
        }
    }

    /// <summary>Whether Tor has reached its network.</summary>
    public async Task<bool> HasCircuit(CancellationToken cancellation) =>
        FindValue(await Ask("GETINFO status/circuit-established", cancellation), "status/circuit-established") == "1";

    public ValueTask DisposeAsync() => stream.DisposeAsync();

    /// <summary>Finds <c>KEY=value</c> or <c>KEY="value"</c>, or returns an empty text.</summary>
    private static string FindValue(string reply, string key)
    {
        var pair = Pair().Matches(reply).FirstOrDefault(match => match.Groups["key"].Value == key);
        // Tor writes a byte outside ASCII as an octal escape.
        var bytes = Escape().Replace(pair?.Groups["value"].Value ?? "", static escape => escape.Length == 4
            ? $"{(char)Convert.ToInt32(escape.Value[1..], 8)}"
            : escape.Value[1..]);
        return Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(bytes));
    }

    private static byte[] ReadCookie(string file)
    {
        try
        {
            var cookie = RegularFile.Read(file, CookieBytes);
            return cookie.Length == CookieBytes ? cookie : throw new IOException($"it has not {CookieBytes} bytes");
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException)
        {
            throw new IOException(
                $"Tor's cookie {PrintableText.Of(file, 200)} cannot be read ({PrintableText.Of(e.Message, 200)}): "
                + "add this user to Tor's group, or set peers.tor.password-file",
                e);
        }
    }

    [GeneratedRegex("""(?<key>[\w/][\w/-]*)=(?:"(?<value>(?:[^"\\]|\\.)*)"|(?<value>\S*))""", RegexOptions.None, 1_000)]
    private static partial Regex Pair();

    [GeneratedRegex(@"\\(?:[0-3][0-7]{2}|.)", RegexOptions.None, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex Escape();

    private async Task Authenticate(string password, CancellationToken cancellation)
    {
        var proof = await Prove(await Ask("PROTOCOLINFO 1", cancellation), password, cancellation);
        await Ask($"AUTHENTICATE {Convert.ToHexString(proof)}".TrimEnd(), cancellation);
    }

    private async Task<byte[]> Prove(string offer, string password, CancellationToken cancellation)
    {
        var methods = FindValue(offer, "METHODS").Split(',');
        if (methods.Contains("NULL")) return [];
        if (methods.Contains("HASHEDPASSWORD") && password.Length > 0) return Encoding.UTF8.GetBytes(password);
        return methods.Contains("SAFECOOKIE")
            ? await AnswerChallenge(FindValue(offer, "COOKIEFILE"), cancellation)
            : throw new IOException("Tor asks for its control password: set peers.tor.password-file");
    }

    /// <summary>
    /// The other end names the file, so it must prove that it knows the content before it gets anything.
    /// </summary>
    private async Task<byte[]> AnswerChallenge(string cookieFile, CancellationToken cancellation)
    {
        var cookie = ReadCookie(cookieFile);
        var nonce = RandomNumberGenerator.GetBytes(CookieBytes);
        var challenge = await Ask($"AUTHCHALLENGE SAFECOOKIE {Convert.ToHexString(nonce)}", cancellation);
        byte[] message = [.. cookie, .. nonce, .. FindHash("SERVERNONCE")];
        var expected = HMACSHA256.HashData("Tor safe cookie authentication server-to-controller hash"u8, message);
        return CryptographicOperations.FixedTimeEquals(expected, FindHash("SERVERHASH"))
            ? HMACSHA256.HashData("Tor safe cookie authentication controller-to-server hash"u8, message)
            : throw new IOException(
                $"{PrintableText.Of(cookieFile, 200)} is not the cookie of the Tor at peers.tor.control");

        byte[] FindHash(string key) =>
            FindValue(challenge, key) is { Length: 2 * CookieBytes } hex && hex.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(hex)
            : throw new IOException(NoTor);
    }

    /// <returns>The lines of a positive reply, without their codes.</returns>
    private async Task<string> Ask(string command, CancellationToken cancellation)
    {
        // The rest of a command may be secret.
        var verb = command.Split(' ')[0];
        using var deadline = new Deadline(ReplyTimeout, clock, cancellation);
        string[] lines;
        try
        {
            await stream.WriteAsync(Encoding.UTF8.GetBytes($"{command}\r\n"), deadline.Token);
            lines = await ReadReply(deadline.Token);
        }
        catch (OperationCanceledException e) when (deadline.HasPassed)
        {
            throw new IOException($"the Tor daemon has not answered {verb} within {ReplyTimeout.TotalSeconds:0} s", e);
        }
        catch (IOException e)
        {
            throw new IOException("the Tor daemon has closed its control connection", e);
        }

        if (lines.Length == 0) throw new IOException(NoTor);
        return lines[^1].StartsWith("250 ", StringComparison.Ordinal)
            ? string.Join('\n', lines.Select(line => line[4..]))
            : throw new IOException($"Tor refuses {verb}: {PrintableText.Of(lines[^1], 200)}");
    }

    /// <summary>Each line has a code of three digits. On the last one, a space follows it.</summary>
    /// <returns>No line if the bytes are no reply.</returns>
    private async Task<string[]> ReadReply(CancellationToken cancellation)
    {
        for (var length = 0; length < buffer.Length;)
        {
            length += await stream.ReadAtLeastAsync(buffer.AsMemory(length), 1, throwOnEndOfStream: true, cancellation);
            var lines = Encoding.Latin1.GetString(buffer, 0, length).Split("\r\n")[..^1];
            if (!lines.All(line => line.Length > 3 && line[..3].All(char.IsAsciiDigit))) break;
            if (lines is [.., [_, _, _, ' ', ..]]) return lines;
        }

        return [];
    }
}
