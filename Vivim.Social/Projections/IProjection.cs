using Vivim.Extensions;

namespace Vivim.Social.Projections;

/// <summary>
/// Something that a node derives from the chain, and can throw away. A <see cref="ProjectionWorker"/> keeps it up to date.
/// </summary>
internal interface IProjection
{
    /// <summary>The name of its worker type.</summary>
    string Name { get; }

    /// <summary>Does the next piece of work, or waits until there is some.</summary>
    Task Advance(LoopStep step);

    /// <summary>Throws the projection away, so that it is built again. May overlap <see cref="Advance"/>.</summary>
    Task Discard(CancellationToken cancellation);

    /// <summary>Says how far the projection is.</summary>
    Task<HealthResult> Report(CancellationToken cancellation);
}
