using Vivim.Actors.Settings;

namespace Vivim.Actors.Parts;

/// <summary>A part of the node, such as the chain. The host starts all parts stage by stage (docs/internals/extending.md).</summary>
public interface INodePart
{
    /// <summary>What the host must know before it creates the actor system.</summary>
    PartDeclaration Declaration { get; }

    /// <summary>Validates the part's settings before anything is opened, so that an invalid setting stops the program early.</summary>
    /// <exception cref="SettingsException">A value is invalid.</exception>
    void CheckSettings(SettingsReader settings);

    /// <summary>
    /// Starts the part. <c>yield return stage</c> waits until the node has reached that stage, so a whole start reads from top to bottom.
    /// A part yields stages in order, and may skip some.
    /// </summary>
    /// <exception cref="StartException">The part cannot start, so the node cannot start either.</exception>
    IAsyncEnumerable<NodeStage> Start(PartContext node, CancellationToken cancellation);
}
