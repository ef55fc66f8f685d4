using Vivim.Protocol;

namespace Vivim.Actors.Workers;

/// <summary>A worker's lifecycle state. The numbers are in journals and on the wire.</summary>
public enum WorkerState
{
    Initialized = 1,
    Starting = 2,
    Running = 3,
    Stopping = 4,
    Stopped = 5,
    Failed = 6,
    Restarting = 7,
}

/// <summary>An input that changes a worker's state.</summary>
public enum WorkerSignal
{
    /// <summary>The worker should start.</summary>
    Start,

    /// <summary>The worker is ready to accept tasks.</summary>
    Ready,

    /// <summary>The worker should stop after finishing its current work.</summary>
    Stop,

    /// <summary>The worker has finished its work and released its resources.</summary>
    Drained,

    /// <summary>The worker cannot continue.</summary>
    Fail,

    /// <summary>The pause after a failure is over.</summary>
    Retry,
}

/// <summary>The state machine of a worker's lifecycle.</summary>
[Deterministic]
public static class WorkerLifecycle
{
    /// <summary>
    /// All allowed transitions.
    /// A worker begins as <see cref="WorkerState.Initialized"/>, and fails immediately if its previous incarnation crashed.
    /// </summary>
    public static IReadOnlyDictionary<(WorkerState State, WorkerSignal Signal), WorkerState> Transitions { get; } =
        new Dictionary<(WorkerState, WorkerSignal), WorkerState>
        {
            [(WorkerState.Initialized, WorkerSignal.Start)] = WorkerState.Starting,
            [(WorkerState.Initialized, WorkerSignal.Fail)] = WorkerState.Failed,
            [(WorkerState.Starting, WorkerSignal.Ready)] = WorkerState.Running,
            [(WorkerState.Starting, WorkerSignal.Fail)] = WorkerState.Failed,
            [(WorkerState.Starting, WorkerSignal.Stop)] = WorkerState.Stopping,
            [(WorkerState.Running, WorkerSignal.Stop)] = WorkerState.Stopping,
            [(WorkerState.Running, WorkerSignal.Fail)] = WorkerState.Failed,
            [(WorkerState.Stopping, WorkerSignal.Drained)] = WorkerState.Stopped,
            [(WorkerState.Stopping, WorkerSignal.Fail)] = WorkerState.Failed,
            [(WorkerState.Stopped, WorkerSignal.Start)] = WorkerState.Starting,
            [(WorkerState.Failed, WorkerSignal.Retry)] = WorkerState.Restarting,
            [(WorkerState.Failed, WorkerSignal.Stop)] = WorkerState.Stopped,
            [(WorkerState.Restarting, WorkerSignal.Ready)] = WorkerState.Running,
            [(WorkerState.Restarting, WorkerSignal.Fail)] = WorkerState.Failed,
            [(WorkerState.Restarting, WorkerSignal.Stop)] = WorkerState.Stopping,
        };

    /// <summary>Returns the next state, or null if the signal does not apply and the state stays unchanged.</summary>
    public static WorkerState? Next(WorkerState state, WorkerSignal signal) =>
        Transitions.TryGetValue((state, signal), out var next) ? next : null;
}
