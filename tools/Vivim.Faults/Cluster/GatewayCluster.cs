using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;

namespace Vivim.Faults.Cluster;

/// <summary>
/// Supervised gateway processes of one chain. They share one PostgreSQL, or they are the lone nodes of an <see cref="OperatorNetwork"/>.
/// </summary>
/// <param name="networkFolder">Holds all keys. Null if each node keeps its own.</param>
internal sealed class GatewayCluster(IReadOnlyList<ClusterNode> nodes, string? networkFolder) : IAsyncDisposable
{
    /// <summary>Formation, or recovery, must be over by then.</summary>
    public static readonly TimeSpan ReadyLimit = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>The honest nodes, in order of their numbers.</summary>
    public IReadOnlyList<ClusterNode> Nodes => nodes;

    public IReadOnlyList<VivimClient> Clients => [.. Nodes.Select(node => node.Client)];

    /// <summary>The nodes of a Byzantine operator, which all run one validator. They promise nothing, so nobody asks them.</summary>
    public IReadOnlyList<ClusterNode> Twins { get; init; } = [];

    /// <summary>The validator of the <see cref="Twins"/>, or null.</summary>
    public PublicKey? Equivocator => Twins is [var twin, ..] ? ValidatorIn(twin.Data, 1) : null;

    /// <summary>The first node's folder of genesis, keys and certificates.</summary>
    public string NetworkFolder => networkFolder ?? this[1].Data;

    /// <param name="number">From 1.</param>
    public ClusterNode this[int number] => Nodes[number - 1];

    /// <summary>Writes settings, genesis, keys and signer rows; starts nothing.</summary>
    public static async Task<GatewayCluster> CreateAsync(
        ClusterShape shape, WorkFolder folder, INodeNetwork network, IClusterDatabase database, CancellationToken cancellationToken)
    {
        var gateway = BuiltProgram.Gateway();
        var shared = folder.PathOf("network");
        var logs = folder.Folder("logs");
        var addresses = Enumerable.Range(1, shape.Nodes).Select(network.AddressOf).ToList();
        var nodes = new List<ClusterNode>();
        var settings = "";
        foreach (var number in Enumerable.Range(1, shape.Nodes))
        {
            var data = folder.Folder($"node{number}");
            if (number == shape.SmallDisk) await SmallDisk.MountAsync(data, cancellationToken);
            settings = new NodeSettingsFile(number, data, shared, addresses[number - 1], addresses, network.HostAddress, database)
            {
                ClockOffset = shape.ClockOffsets?.GetValueOrDefault(number) ?? TimeSpan.Zero,
                More = shape.Settings,
            }
                .WriteTo(folder.PathOf($"node{number}.conf"));
            nodes.Add(new ClusterNode(
                number, addresses[number - 1], data, settings, network.At(number, [.. gateway, "--config", settings]), logs));
        }

        await SystemProgram.RunAsync([.. gateway, "init", "--network", shared, "--config", settings], cancellationToken: cancellationToken);
        return new GatewayCluster(nodes, shared);
    }

    /// <summary>Starts all nodes and waits until all are ready.</summary>
    /// <returns>How long that took.</returns>
    public async Task<TimeSpan> StartAsync(CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        foreach (var node in Nodes.Concat(Twins)) node.Start();
        await ReadyAsync(cancellationToken);
        return clock.Elapsed;
    }

    /// <summary>Waits until all nodes are ready.</summary>
    /// <exception cref="FaultsException">One is not within <see cref="ReadyLimit"/>.</exception>
    public async Task ReadyAsync(CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        foreach (var node in Nodes)
        {
            while (!await node.IsReadyAsync(cancellationToken))
            {
                if (clock.Elapsed > ReadyLimit)
                    throw new FaultsException($"{node.Name} is not ready after {ReadyLimit.TotalSeconds:N0} s: {node.LastLines()}");
                await Task.Delay(Poll, cancellationToken);
            }
        }
    }

    /// <summary>The public key of the validator at home on a node.</summary>
    public PublicKey ValidatorOf(int node) => networkFolder is null ? ValidatorIn(this[node].Data, 1) : ValidatorIn(networkFolder, node);

    /// <summary>The key that may administer the cluster, or else the first node.</summary>
    public SigningKey OperatorKey() => SigningKey.ReadFrom(OperatorKeyFile);

    /// <summary>Runs the command line as the operator, against the first node.</summary>
    /// <returns>Its standard output.</returns>
    public Task<string> RunCliAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) => SystemProgram.RunAsync(
        [.. BuiltProgram.Cli(), .. arguments, "--key", OperatorKeyFile, "--node", this[1].Address.Grpc.OriginalString],
        cancellationToken: cancellationToken);

    /// <summary>The node at home to the validator that proposes the next block, as one of them says.</summary>
    public async Task<ClusterNode> NextProposerAsync(CancellationToken cancellationToken)
    {
        var validators = await Nodes[0].Client.ListValidatorsAsync(cancellationToken);
        var proposer = Did.Parse(validators.Validators.Single(v => v.IsNextProposer).Validator).Key;
        return Nodes.Single(node => ValidatorOf(node.Number) == proposer);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes.Concat(Twins)) await node.DisposeAsync();
    }

    private string OperatorKeyFile => Path.Combine(NetworkFolder, "keys", "operator.key");

    private static PublicKey ValidatorIn(string folder, int number)
    {
        using var key = SigningKey.ReadFrom(Path.Combine(folder, "keys", number == 1 ? "validator.key" : $"validator-{number}.key"));
        return key.PublicKey;
    }
}
