using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Domains;
using Vivim.Chain.Trust.Queries;
using Vivim.Chain.Trust.Scores;
using Vivim.Chain.Trust.Slashing;
using Vivim.Extensions;

namespace Vivim.Chain.Trust;

/// <summary>
/// The workers IdentityVer, RepuCalc and Slashing, as a part of a node (docs/spec/trust.md). It has no tables: what lasts
/// is on the chain.
/// It offers <see cref="ScoreQueries"/>, <see cref="ClaimQueries"/> and <see cref="EvidenceSubmissions"/>.
/// </summary>
public sealed class TrustPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("trust");

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => TrustSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = TrustSettings.From(node.Settings);
        var offers = node.Offers;
        var clock = node.Clock;

        // Before the validators start, so that none of their evidence is missed.
        yield return NodeStage.Sync;
        var relay = offers.Require<IEvidenceRelay>();
        var journal = new EvidenceJournal(
            new Offered<NodeWorkers>(offers), clock, node.Loggers.CreateLogger<EvidenceJournal>());
        relay.Subscribe(evidence => _ = journal.AddInBackground(evidence, node.Stopping));

        yield return NodeStage.Entities;
        var chain = offers.Require<IChain>();
        var keys = offers.Require<IValidatorKeys>();
        var board = new ScoreBoard(clock);
        offers.Add(new ScoreQueries(chain, board));
        offers.Add(new ClaimQueries(chain, new WorkerBus(node.System, clock), clock));
        offers.Add(new EvidenceSubmissions(chain, keys, journal));

        yield return NodeStage.Workers;
        var sender = new ValidatorSender(IdentityVerWorker.TypeName, chain, keys);
        Add(settings.IdentityVer, partitions: 1, () => new IdentityVerWorker(chain, sender, settings.Domains, clock));
        Add(settings.RepuCalc, partitions: 0, CreateRepuCalc);
        Add(settings.Slashing, partitions: 1, () => new SlashingWorker(chain, relay), isOptional: false);

        RepuCalcWorker CreateRepuCalc() => new(
            chain, board, settings.ScoreInterval, settings.ScoreBudget, clock, node.Loggers.CreateLogger<RepuCalcWorker>());

        void Add(WorkerConfig config, int partitions, Func<ServiceWorker> create, bool isOptional = true) =>
            node.AddWorkers(
                new WorkerType(config, partitions, _ => create()) { MostlyWaits = true, IsOptional = isOptional });
    }
}
