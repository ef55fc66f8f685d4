using Vivim.Protocol.Input;

namespace Vivim.Protocol.Peers;

/// <summary>
/// The file <c>peers</c> beside a genesis: the nodes to stay connected to. Each line is a multiaddr that ends in a peer id.
/// Empty lines, and comments after <c>#</c>, are ignored. Addresses change, so the genesis hash does not cover them.
/// </summary>
public static class PeerFile
{
    /// <summary>The file's name in a network folder.</summary>
    public const string Name = "peers";

    /// <summary>The maximum size of the file, in bytes.</summary>
    public const int MaxSize = 1 << 20;

    /// <summary>The name of a node's peer key in the folder <c>keys</c>.</summary>
    /// <param name="node">The node's name in its cluster, or null for a node on its own.</param>
    public static string KeyName(string? node) => node is null ? "peer.key" : $"peer-{node}.key";

    /// <summary>Reads the file's text.</summary>
    /// <exception cref="FormatException">A line is not an address with a peer id.</exception>
    public static IReadOnlyList<Multiaddr> Parse(string text)
    {
        var addresses = new List<Multiaddr>();
        foreach (var (index, line) in PastedText.NormalizeLines(text).Split('\n').Index())
        {
            var address = PastedText.Trim(line.Split('#')[0]);
            try
            {
                if (address.Length > 0) addresses.Add(ParseLine(address));
            }
            catch (FormatException e)
            {
                throw new FormatException($"line {index + 1}: {e.Message}", e);
            }
        }

        return addresses;
    }

    /// <summary>Reads whose the peers are. A ceremony writes each operator's name in a comment above its addresses.</summary>
    /// <exception cref="FormatException">A line is not an address with a peer id.</exception>
    public static IReadOnlyDictionary<PeerId, string> ParseOperators(string text)
    {
        var operators = new Dictionary<PeerId, string>();
        string? name = null;
        foreach (var line in PastedText.NormalizeLines(text).Split('\n'))
        {
            if (Parse(line) is [{ Peer: { } peer }] && name is not null) operators[peer] = name;

            // Only the first address counts, because a line that somebody has appended may be another operator's.
            name = line.Trim().Split(' ') is ["#", [not '/', ..] word] ? word : null;
        }

        return operators;
    }

    /// <summary>Reads an address that ends in a peer id.</summary>
    /// <exception cref="FormatException">The text is no multiaddr, or names no peer.</exception>
    public static Multiaddr ParseLine(string text) => Multiaddr.Parse(text) is { Peer: not null, Parts.Count: > 1 } address
        ? address
        : throw new FormatException($"'{text}' must be an address followed by /p2p/ and a peer id");
}
