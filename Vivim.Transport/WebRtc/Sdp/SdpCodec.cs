using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.WebRtc.Sdp;

/// <summary>The part of SDP that describes data channels (RFC 8839, 8841 and 8842).</summary>
internal static class SdpCodec
{
    public const int MaxLength = 16 << 10;

    private const string ChannelFormat = "webrtc-datachannel";
    private const string Hash = "sha-256 ";
    private const int MaxTokenLength = 256;
    private const int MinMessageBytes = 1_024;

    private static readonly Dictionary<string, CandidateKind> CandidateKinds = new(StringComparer.Ordinal)
    {
        ["host"] = CandidateKind.Host,
        ["srflx"] = CandidateKind.ServerReflexive,
        ["prflx"] = CandidateKind.PeerReflexive,
        ["relay"] = CandidateKind.Relayed,
    };

    public static string Encode(SessionDescription description)
    {
        var port = description.SctpPort;
        string[] lines =
        [
            "v=0",
            "o=- 0 0 IN IP4 0.0.0.0",
            "s=-",
            "t=0 0",
            $"a=group:BUNDLE {description.MediaId}",
            description.UsesSctpMap
                ? $"m=application 9 DTLS/SCTP {port}"
                : $"m=application 9 UDP/DTLS/SCTP {ChannelFormat}",
            "c=IN IP4 0.0.0.0",
            $"a=mid:{description.MediaId}",
            $"a=ice-ufrag:{description.Ice.Fragment}",
            $"a=ice-pwd:{description.Ice.Password}",
            $"a=fingerprint:{Hash}{BitConverter.ToString(description.Fingerprint).Replace('-', ':')}",
            $"a=setup:{description.Setup.ToString().ToLowerInvariant()}",
            description.UsesSctpMap ? $"a=sctpmap:{port} {ChannelFormat} 1024" : $"a=sctp-port:{port}",
            $"a=max-message-size:{description.MaxMessageBytes}",
            .. description.Candidates.Select(EncodeCandidate),
            "a=end-of-candidates",
        ];
        return string.Concat(lines.Select(line => $"{line}\r\n"));
    }

    /// <summary>Candidates that this program cannot use are left out: those of TCP, and names such as mDNS's.</summary>
    /// <exception cref="MalformedException">
    /// The text is no description of a data channel. The message says why.
    /// </exception>
    public static SessionDescription Decode(string text)
    {
        if (text.Length > MaxLength) throw new MalformedException($"the SDP is longer than {MaxLength} bytes");
        var lines = text.TrimStart('\uFEFF')
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (lines is not ["v=0", ..]) throw new MalformedException("the text is no SDP: it does not begin with v=0");

        var attributes = lines.Where(line => line.StartsWith("a=", StringComparison.Ordinal))
            .Select(line => line[2..].Split(':', 2))
            .ToLookup(parts => parts[0], parts => parts.ElementAtOrDefault(1) ?? "", StringComparer.Ordinal);
        var format = DecodeFormat(lines);
        var sctpPort = format == ChannelFormat ? attributes["sctp-port"].LastOrDefault() ?? "5000" : format;
        var description = new SessionDescription(
            new IceCredentials(RequireToken(attributes, "ice-ufrag", 4), RequireToken(attributes, "ice-pwd", 22)),
            DecodeFingerprint(attributes["fingerprint"]),
            DecodeSetup(attributes["setup"].LastOrDefault()),
            [.. attributes["candidate"].Select(DecodeCandidate).OfType<Candidate>()])
        {
            MediaId = attributes.Contains("mid") ? RequireToken(attributes, "mid", 1) : "0",
            SctpPort = DecodePort(sctpPort) ?? throw new MalformedException("the SDP names no valid SCTP port"),
            IsIceLite = attributes.Contains("ice-lite"),
            UsesSctpMap = format != ChannelFormat,
        };
        var limit = attributes["max-message-size"].LastOrDefault();
        if (!ulong.TryParse(limit, CultureInfo.InvariantCulture, out var size)) return description;
        return size is > 0 and < MinMessageBytes
            ? throw new MalformedException($"a=max-message-size must be 0 or at least {MinMessageBytes}")
            : description with { MaxMessageBytes = (int)Math.Min(size, int.MaxValue) };
    }

    private static string EncodeCandidate(Candidate candidate, int index)
    {
        var kind = CandidateKinds.First(one => one.Value == candidate.Kind).Key;
        // The syntax wants the address behind the NAT, which is none of the other end's business.
        var any = candidate.Address.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        var related = candidate.Kind == CandidateKind.Host ? "" : $" raddr {any} rport 9";
        var address = $"{candidate.Address.Address} {candidate.Address.Port}";
        return $"a=candidate:{index + 1} 1 udp {candidate.Priority} {address} typ {kind}{related}";
    }

    private static Candidate? DecodeCandidate(string value)
    {
        var fields = value.ToLowerInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (fields is not [_, "1", "udp", var priority, var host, var port, "typ", var type, ..]) return null;
        if (!uint.TryParse(priority, CultureInfo.InvariantCulture, out var rank)) return null;
        if (!IPAddress.TryParse(host, out var ip) || host.Contains('%', StringComparison.Ordinal)) return null;
        if (DecodePort(port) is not { } number || !CandidateKinds.TryGetValue(type, out var kind)) return null;
        return new Candidate(kind, new IPEndPoint(ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip, number), rank);
    }

    /// <returns>The last field of the only media section: the format's name, or in the drafts' syntax a port.</returns>
    private static string DecodeFormat(string[] lines)
    {
        var sections = lines.Where(line => line.StartsWith("m=", StringComparison.Ordinal))
            .Select(line => line.Split(' '));
        return sections.ToList() switch
        {
            [] => throw new MalformedException("the SDP has no data channel: create one before the offer"),
            [["m=application", _, "UDP/DTLS/SCTP" or "DTLS/SCTP", var format]] => format,
            _ => throw new MalformedException(
                "the SDP must describe data channels over UDP alone, and no audio or video"),
        };
    }

    /// <summary>The value is written back into SDP or STUN, so it may have no space and no control character.</summary>
    private static string RequireToken(ILookup<string, string> attributes, string name, int minLength)
    {
        var value = attributes[name].LastOrDefault() ?? throw new MalformedException($"the SDP has no a={name}");
        var isValid = value.Length >= minLength && value.Length <= MaxTokenLength
            && !value.AsSpan().ContainsAnyExceptInRange('!', '~');
        return isValid
            ? value
            : throw new MalformedException(
                $"a={name} must have {minLength} to {MaxTokenLength} visible ASCII characters");
    }

    private static byte[] DecodeFingerprint(IEnumerable<string> values)
    {
        var value = values.LastOrDefault(one => one.StartsWith(Hash, StringComparison.OrdinalIgnoreCase))
            ?? throw new MalformedException("the SDP has no a=fingerprint:sha-256");
        var digits = value[Hash.Length..].Replace(":", "", StringComparison.Ordinal);
        return digits.Length == 2 * SHA256.HashSizeInBytes && digits.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(digits)
            : throw new MalformedException("a=fingerprint:sha-256 must have 32 bytes in hexadecimal");
    }

    private static DtlsSetup DecodeSetup(string? value) => value switch
    {
        "actpass" => DtlsSetup.ActPass,
        "active" => DtlsSetup.Active,
        "passive" => DtlsSetup.Passive,
        _ => throw new MalformedException("a=setup must be actpass, active or passive"),
    };

    private static ushort? DecodePort(string text) =>
        ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) && port > 0 ? port : null;
}
