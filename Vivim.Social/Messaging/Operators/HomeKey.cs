using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// The name of this cluster among operators, and the proof that a peer speaks for such a name. Thread-safe.
/// </summary>
internal sealed class HomeKey(TableStore store, string chainId)
{
    private readonly Lock gate = new();
    private Task<Loaded>? loading;

    /// <summary>Returns the cluster's did:key.</summary>
    public async Task<string> GetName(CancellationToken cancellation) => (await Load().WaitAsync(cancellation)).Name;

    public async Task<Stamps> GetStamps(CancellationToken cancellation) => (await Load().WaitAsync(cancellation)).Stamps;

    /// <summary>Proves that one of this cluster's peer ids speaks for it.</summary>
    public async Task<HomeProof> Prove(PeerId self, CancellationToken cancellation)
    {
        var loaded = await Load().WaitAsync(cancellation);
        return new HomeProof { Home = loaded.Name, Signature = ByteString.CopyFrom(loaded.Key.Sign(Frame(self)).Bytes) };
    }

    /// <summary>Returns the home that a peer speaks for, or null if the proof is not that peer's.</summary>
    public string? Verify(HomeProof? proof, PeerId peer) =>
        proof is { Signature.Length: Signature.Size }
        && Did.TryParseKey(proof.Home, out var key)
        && key.Verifies(Frame(peer), new Signature(proof.Signature.Span))
            ? proof.Home
            : null;

    private byte[] Frame(PeerId peer) => SigningDomain.HomePeer.Frame(chainId, peer.ToBytes());

    /// <summary>At first use, since a new key must not come before the import of a restored one.</summary>
    private Task<Loaded> Load()
    {
        lock (gate)
        {
            if (loading is null or { IsFaulted: true })
            {
                loading = store.Write(sql => new Loaded(HomeKeyTable.ReadOrCreate(sql)), CancellationToken.None);
            }

            return loading;
        }
    }

    private sealed record Loaded(SigningKey Key)
    {
        public string Name { get; } = Did.OfKey(Key.PublicKey).ToString();

        public Stamps Stamps { get; } = new(Key);
    }
}
