using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Multistream;

/// <summary>
/// One side of multistream-select 1.0, by which two peers agree on a protocol (libp2p/specs, connections, "Protocol Negotiation").
/// Both send a header. The dialer then proposes protocols, and the listener echoes the first that it speaks. A deterministic core.
/// </summary>
/// <param name="speaks">Whether this side accepts a protocol.</param>
internal sealed class MultistreamCore(Func<string, bool> speaks)
{
    /// <summary>The longest message, with its line feed.</summary>
    public const int MaxMessageBytes = 1_024;

    private const string Header = "/multistream/1.0.0";
    private const string NotAvailable = "na";
    private const int MaxProposals = 8;

    private int refused;
    private bool hasHeader;

    /// <summary>The protocol that both sides have agreed on, or null until then.</summary>
    public string? Selected { get; private set; }

    /// <summary>The dialer's header and only proposal. It may send the protocol's first bytes right behind them.</summary>
    public static byte[] Proposal(string protocol) => [.. Encode(Header), .. Encode(protocol)];

    /// <summary>Takes a dialer's message, without its length.</summary>
    /// <returns>The bytes to answer with.</returns>
    /// <exception cref="MalformedException">The message is not the header, or the dialer has made too many proposals.</exception>
    public byte[] Listen(ReadOnlySpan<byte> message)
    {
        if (Read(message) is not { } proposal) return Encode(Header);
        if (speaks(proposal)) return Encode(Selected = proposal);
        return ++refused <= MaxProposals ? Encode(NotAvailable) : throw new MalformedException($"more than {MaxProposals} proposals");
    }

    /// <summary>Takes a listener's message, without its length.</summary>
    /// <returns>False if the listener has refused the proposal.</returns>
    /// <exception cref="MalformedException">The message is neither the header nor an answer to the proposal.</exception>
    public bool Hear(ReadOnlySpan<byte> message)
    {
        if (Read(message) is not { } answer) return true;
        if (answer == NotAvailable) return false;
        Selected = speaks(answer) ? answer : throw new MalformedException($"'{PrintableText.Of(answer, 64)}' was not proposed");
        return true;
    }

    private static byte[] Encode(string line) => Varint.Prefixed(Encoding.UTF8.GetBytes($"{line}\n"));

    /// <returns>The message's text, or null for the header.</returns>
    private string? Read(ReadOnlySpan<byte> message)
    {
        if (message is not [.. var text, (byte)'\n']) throw new MalformedException("a multistream message must end with a line feed");
        var line = Encoding.UTF8.GetString(text);
        if (hasHeader) return line;
        hasHeader = line == Header ? true : throw new MalformedException($"the first message is not {Header}");
        return null;
    }
}
