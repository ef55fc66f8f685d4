using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>
/// Changes one of a worker's tunable settings, or pauses it. The reply is <see cref="TuneAnswer"/>, sent once the change
/// is durable.
/// </summary>
/// <param name="Name">A <see cref="Tunable"/>, <see cref="Pause"/> or <see cref="Everything"/>.</param>
/// <param name="By">The requester.</param>
public sealed record TuneWorker(string Worker, string Name, ulong Value, string By) : IWorkerMessage
{
    /// <summary>The name whose value is the length of a pause, in milliseconds.</summary>
    public const string Pause = "pause";

    /// <summary>The name that stands for all settings and the pause. Its only value is <see cref="Reset"/>.</summary>
    public const string Everything = "";

    /// <summary>The value that takes an earlier change back.</summary>
    public const ulong Reset = 0;

    /// <summary>Every pause ends by itself, so that none is forgotten.</summary>
    public const ulong MaxPauseMs = TimeSpan.MillisecondsPerHour;
}

/// <summary>Answer to <see cref="TuneWorker"/>.</summary>
/// <param name="Refusal">Empty if the worker has taken the change.</param>
public sealed record TuneAnswer(string Refusal) : IWorkerForm;

/// <summary>Has a worker check its health now, instead of at its interval. It has no reply.</summary>
public sealed record ProbeWorker(string Worker) : IWorkerMessage;
