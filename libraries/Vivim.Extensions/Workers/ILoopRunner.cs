namespace Vivim.Extensions;

/// <summary>The node's side of a <see cref="LoopStep"/>.</summary>
internal interface ILoopRunner
{
    /// <inheritdoc cref="LoopStep.Idle(Task)"/>
    Task Idle(Task wait);

    /// <inheritdoc cref="LoopStep.Yield"/>
    Task Yield();

    /// <inheritdoc cref="LoopStep.Fork"/>
    void Fork(object key, Func<CancellationToken, Task> work);

    /// <inheritdoc cref="LoopStep.ReportBacklog"/>
    void ReportBacklog(long items);
}
