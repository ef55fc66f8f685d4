using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Hosting;
using Vivim.Chain.Recovery;
using Vivim.Chain.Workers;

namespace Vivim.Chain;

/// <summary>
/// Takes the place of <see cref="ChainPart"/> while an operator recovers signers. It hosts no validator and no pool,
/// and has done its work when the stage <see cref="NodeStage.Sync"/> ends.
/// </summary>
/// <param name="tell">Receives the progress and the result, for the operator.</param>
public sealed class SignerRecoveryPart(RecoveryOptions options, Action<string> tell) : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("chain");

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ChainSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ChainSettings.From(node.Settings);
        ChainStores.OfferGenesis(node, settings);

        yield return NodeStage.Stores;
        var stores = ChainStores.Open(node, settings, isRecovery: true, cancellation);
        stores.OfferIdentity(node);

        yield return NodeStage.Cluster;

        // As a follower, the node delegates nothing, and notices a peer that speaks for its keys.
        var follower = stores with { Network = stores.Network with { Validators = stores.Network.Validators.Clear() } };
        var actors = new ChainActors(node, settings, follower);

        yield return NodeStage.Sync;
        node.StartWorkerEarly(settings.StateSync.Config, () => new StateSyncWorker(actors.StateSync, () => actors.Tip));
        await new SignerRecovery(node, settings, stores, actors, tell).Run(options, cancellation);
    }
}
