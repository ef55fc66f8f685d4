using System.Net;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Faults.Network;
using Vivim.Gateway.Node;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Ledger;
using Vivim.Transport.Queries;

namespace Vivim.Tests.Gateway;

/// <summary>A node of one operator, whole but for its ports, with peers. It can be stopped and started again on its folder.</summary>
/// <param name="network">Null for the real transport.</param>
internal sealed class OperatorNode(int number, DirectoryInfo folder, PeerNetwork? network) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private (string, string)[] transport = [];
    private RunningNode? node;
    private SqliteChainReader? chain;

    /// <summary>Why the node wanted to end; null while it did not.</summary>
    public string? Fault { get; private set; }

    /// <summary>Whether it has joined its cluster, and has not stopped.</summary>
    public bool IsRunning => node?.Offers.Find<IChain>() is not null;

    public string Folder => folder.FullName;

    public RunningNode Node => node ?? throw new InvalidOperationException($"node {number} does not run");

    /// <summary>Its peers over the real transport.</summary>
    public NodePeers Peers => Node.Offers.Require<NodePeers>();

    /// <summary>Its blocks as they are stored.</summary>
    public IChainReader Chain => chain ??= new SqliteChainReader(Path.Combine(folder.FullName, "chain.db"));

    /// <summary>Writes what a node's folder holds before its first start: the genesis, its keys, its signer rows.</summary>
    public static OperatorNode Prepare(
        int number, DirectoryInfo parent, PeerNetwork? network, GenesisFile genesis, params IReadOnlyList<SigningKey> validators)
    {
        var folder = parent.CreateSubdirectory($"node-{number}");
        var keys = folder.CreateSubdirectory("keys").FullName;
        for (var i = 0; i < validators.Count; i++)
            validators[i].WriteTo(Path.Combine(keys, i == 0 ? "validator.key" : $"validator-{i + 1}.key"));
        using var operatorKey = SigningKey.Generate();
        operatorKey.WriteTo(Path.Combine(keys, "operator.key"));
        using var signers = new SqliteSignerStore(Path.Combine(folder.FullName, "signer.db"));
        foreach (var validator in validators) signers.Create(validator.PublicKey, SignerRow.Initial);
        File.WriteAllBytes(Path.Combine(folder.FullName, "genesis"), genesis.ToJson());
        return new OperatorNode(number, folder, network);
    }

    /// <summary>Gives each node a peer key, a port of loopback, and the addresses of all.</summary>
    public static void ConnectAll(IReadOnlyList<OperatorNode> nodes)
    {
        var addresses = nodes.Select(one => one.Listen()).ToList();
        foreach (var one in nodes) one.WritePeers(addresses);
    }

    public async Task Start(params (string Key, string Value)[] changed)
    {
        var settings = TestSettings.Of([("data", folder.FullName), ("log-level", "ERROR"), .. transport, .. changed]);
        node = InnerNode.Create(settings, reason => Fault = reason, network is null ? [] : [network.LinkOf(number)]);
        await node.Start(CancellationToken.None);
    }

    public async Task Stop()
    {
        network?.Leave(number);
        chain?.Dispose();
        chain = null;
        await Node.DisposeAsync();
        node = null;
    }

    /// <summary>Loses the chain and the state; what has been signed stays.</summary>
    public void ForgetChain()
    {
        foreach (var file in folder.GetFiles("*.db*").Where(file =>
            file.Name.StartsWith("chain.db", StringComparison.Ordinal) || file.Name.StartsWith("state.db", StringComparison.Ordinal)))
            file.Delete();
    }

    public Task<ChainTip> Tip() => Node.Actor("ledger").Read(ledger => ledger.Tip);

    /// <summary>Waits until a height is committed here.</summary>
    public Task<ChainTip> Reaches(ulong height) => Eventually.ValueAsync(
        Tip,
        tip => tip.Height >= height,
        tip => $"node {number} is at height {tip.Height}, not at {height}{(Fault is null ? "" : $": {Fault}")}",
        Patience);

    /// <summary>Waits until a transaction is committed here.</summary>
    public async Task Commits(TransactionEnvelope envelope)
    {
        var id = envelope.IdOn(TestChain.ChainId);
        for (var height = 1UL; Chain.Find(id) is null; height++) await Reaches(height);
    }

    /// <summary>Submits a transaction; returns when it is acknowledged.</summary>
    public async Task Submit(TransactionEnvelope envelope)
    {
        var submissions = Node.Offers.Require<IChain>().Submissions;
        SubmitOutcome? outcome = null;
        await Eventually.Async(
            async () => (outcome = (await submissions.Submit("", [envelope], "", CancellationToken.None))[0]) is not null);
        if (outcome?.Refusal is { } refusal) throw new InvalidOperationException(refusal.Message);
    }

    public async ValueTask DisposeAsync()
    {
        if (node is not null) await Stop();
    }

    /// <summary>Gives the node a peer key and a port of loopback.</summary>
    public Multiaddr Listen()
    {
        using var key = SigningKey.Generate();
        key.WriteTo(Path.Combine(folder.FullName, "keys", PeerFile.KeyName(null)));
        var address = Multiaddr.OfTcp(IPAddress.Loopback, FreePort.Next());
        transport = [("peers.listen", $"{address}"), ("workers.p2pconnect.retry.longest-pause", "1s")];
        return address.WithPeer(PeerId.Of(key.PublicKey));
    }

    private void WritePeers(IEnumerable<Multiaddr> addresses) =>
        File.WriteAllLines(Path.Combine(folder.FullName, PeerFile.Name), addresses.Select(address => $"{address}"));
}
