using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Governance.Queries;
using Vivim.Chain.Governance.Workers;
using Vivim.Chain.Queries;

namespace Vivim.Chain.Governance;

/// <summary>
/// Tokens, stake and proposals, as a part of a node (docs/guides/governance.md). Their rules and their data are the ledger's.
/// This part offers <see cref="GovernanceQueries"/> and <see cref="StakeQueries"/>, and adds the worker that
/// carries proposals out.
/// </summary>
public sealed class GovernancePart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("governance");

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => GovernanceSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = GovernanceSettings.From(node.Settings);
        var offers = node.Offers;

        yield return NodeStage.Entities;
        var chain = offers.Require<IChain>();
        offers.Add(new GovernanceQueries(chain));
        offers.Add(new StakeQueries(chain));

        yield return NodeStage.Workers;
        var rules = new ClusterRules(
            chain, offers.Require<IExpectedNodes>(), new WorkerBus(node.System, node.Clock), node.Clock);
        node.Own(rules.Serve(node.Cluster.NodeName));
        var orders = new OrderRunner(
            settings,
            offers.Require<NetworkIdentity>().Operator,
            chain,
            new Offered<NodeWorkers>(offers),
            new Offered<IEmergencyStop>(offers),
            node.Loggers.CreateLogger<OrderRunner>());
        var sender = new ValidatorSender(GovernanceWorker.TypeName, chain, offers.Require<IValidatorKeys>());
        node.AddWorkers(
            new WorkerType(
                settings.Worker, Partitions: 1, _ => new GovernanceWorker(chain, sender, rules, orders, node.Clock))
            {
                MostlyWaits = true,
            });
    }
}
