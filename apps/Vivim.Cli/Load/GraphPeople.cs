using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Load;

/// <summary>
/// Derives the keys of a graph's people: seed = SHA-256(u16 length, "vivim/load-graph/v1", graph fingerprint, u16 length, name). A graph
/// yields the same people on every run and machine, which makes a load resumable. A different graph yields different people. Anyone with
/// the graph has the keys, so use them only for experiments.
/// </summary>
public sealed class GraphPeople
{
    private const string Domain = "vivim/load-graph/v1";

    private readonly FollowGraph graph;
    private readonly byte[] fingerprint;
    private readonly Did[] dids;
    private readonly Did[] keyDids;

    public GraphPeople(FollowGraph graph)
    {
        this.graph = graph;
        fingerprint = graph.Fingerprint().ToArray();
        dids = new Did[graph.People.Count];
        keyDids = new Did[graph.People.Count];
        for (var person = 0; person < dids.Length; person++)
        {
            using var key = KeyOf(person);
            dids[person] = Person.DidOf(key.PublicKey);
            keyDids[person] = Did.OfKey(key.PublicKey);
        }
    }

    public int Count => dids.Length;

    /// <summary>The did:vivim of each person.</summary>
    public Did DidOf(int person) => dids[person];

    /// <summary>The did:key of each person.</summary>
    public Did KeyDidOf(int person) => keyDids[person];

    /// <summary>
    /// Creates a person's key on each call, because holding all keys at once would lock too much memory. The caller disposes the key.
    /// </summary>
    public SigningKey KeyOf(int person) =>
        new(SHA256.HashData(new CanonicalWriter(128).Text(Domain).Raw(fingerprint).Text(graph.People[person]).Written));
}
