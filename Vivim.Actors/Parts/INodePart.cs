using Vivim.Actors.Settings;

namespace Vivim.Actors.Parts;

/// <summary>A wing of the node, such as the chain. The host starts all parts stage by stage (docs/parts.md).</summary>
public interface INodePart
{
    /// <summary>What the host must know before there is an actor system.</summary>
    PartDeclaration Declaration { get; }

    /// <summary>Reads the part's settings once before anything is opened, so that a wrong one ends the program early.</summary>
    /// <exception cref="SettingsException">A value is not possible.</exception>
    void CheckSettings(SettingsReader settings);

    /// <summary>
    /// Starts the part. <c>yield return stage</c> waits until the node has reached that stage, so a whole start reads from top to bottom.
    /// A part yields stages in their order, and may leave some out.
    /// </summary>
    /// <exception cref="StartException">The part cannot start, and so the node cannot.</exception>
    IAsyncEnumerable<NodeStage> Start(PartContext node, CancellationToken cancellation);
}
