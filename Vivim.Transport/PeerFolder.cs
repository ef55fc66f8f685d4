using Vivim.Actors.Parts;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Networks;

namespace Vivim.Transport;

/// <summary>Reads a node's peer key and its operator's list of peers (docs/spec/files.md).</summary>
/// <param name="network">The folder that a cluster's nodes share. For a node on its own, this is its data folder.</param>
internal sealed class PeerFolder(string network, string data)
{
    /// <summary>The addresses in the file <c>peers</c>, except those of this operator's own nodes. The file may be absent.</summary>
    /// <exception cref="StartException">The file or a key cannot be read.</exception>
    public IReadOnlyList<Multiaddr> ListedPeers()
    {
        var (file, keys) = (Path.Combine(network, PeerFile.Name), Path.Combine(network, "keys"));
        if (!File.Exists(file)) return [];
        return Explained(file, () =>
        {
            var own = (Directory.Exists(keys) ? Directory.GetFiles(keys, "peer*.key") : []).Select(IdIn).ToHashSet();
            var text = RegularFile.ReadText(file, PeerFile.MaxSize);
            return PeerFile.Parse(text).Where(address => !own.Contains(address.Peer)).ToList();
        });

        static PeerId? IdIn(string keyFile)
        {
            using var key = SigningKey.ReadFrom(keyFile);
            return PeerId.Of(key.PublicKey);
        }
    }

    /// <summary>The key that the ceremony has made for this node. Otherwise the node has one of its own, made at the first use.</summary>
    /// <param name="node">The node's name in its cluster, or null.</param>
    /// <exception cref="StartException">The key cannot be read or written.</exception>
    public SigningKey Key(string? node)
    {
        var prepared = Path.Combine(network, "keys", PeerFile.KeyName(node));
        var file = File.Exists(prepared) ? prepared : Path.Combine(data, "keys", PeerFile.KeyName(null));
        return Explained(file, () =>
        {
            if (!File.Exists(file)) new OperatorFolder(data).MakeKeyFolder();
            return OperatorFolder.ReadOrCreateKey(file);
        });
    }

    private static T Explained<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException)
        {
            throw new StartException($"{Path.GetFullPath(file)} cannot be used: {e.Message}");
        }
    }
}
