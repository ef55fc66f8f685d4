using Microsoft.Extensions.Logging;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Transport.Discovery;

/// <summary>
/// The contacts of the last run, so that a node finds the network although its bootstrap peers are gone. It has the format
/// of the file <c>peers</c>. It is only a cache, so a failure is a warning.
/// </summary>
internal sealed class KnownPeersFile(string path, ILogger log)
{
    /// <summary>The file's name in the data folder.</summary>
    public const string Name = "known-peers";

    private const int MaxPeers = 256;

    private List<PeerHint> earlier = [];
    private string written = "";

    /// <summary>The peers chose these addresses, so each is taken only on the word of its own subnet.</summary>
    public List<PeerHint> Read()
    {
        try
        {
            if (!File.Exists(path)) return [];
            var addresses = PeerFile.Parse(RegularFile.ReadText(path, PeerFile.MaxSize));
            earlier =
            [
                .. addresses.GroupBy(address => address.Peer.GetValueOrDefault(), address => address.WithoutPeer())
                    .Select(peer => new PeerHint(peer.Key, [.. peer], Subnet.Of(peer.First()))),
            ];
            return earlier;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException)
        {
            log.LogWarning("{File} is ignored, and will be replaced: {Failure}", path, e.Message);
            return [];
        }
    }

    /// <summary>Writes the contacts, and the earlier peers that have not been given up. Calls must not overlap.</summary>
    public void Write(PeerDirectory directory)
    {
        var contacts = directory.Contacts.OrderByDescending(contact => contact.SeenAt).Select(contact => contact.ToHint());
        earlier =
        [
            .. contacts.Concat(earlier.Where(one => directory.IsCandidate(one.Peer)))
                .DistinctBy(one => one.Peer).Take(MaxPeers),
        ];
        var lines = earlier
            .SelectMany(
                hint => AddressPolicy.Select(hint with { IsFirstHand = false }, _ => true),
                (hint, one) => $"{one}/p2p/{hint.Peer}\n")
            .Where(line => line.Length <= Multiaddr.MaxLength);
        var text = string.Concat(lines.Order(StringComparer.Ordinal));
        if (text.Length == 0 || text == written) return;
        File.WriteAllText($"{path}.new", text);
        DurableFile.Sync($"{path}.new");
        File.Move($"{path}.new", path, overwrite: true);
        written = text;
    }
}
