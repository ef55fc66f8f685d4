using Vivim.Protocol;

namespace Vivim.Actors.Tasks;

/// <summary>A worker's tasks and schedules, built from its journal events. Only the transitions of the task protocol are allowed.</summary>
public sealed class TaskBook
{
    /// <summary>The number of most recently finished tasks to keep.</summary>
    public const int History = 200;

    private readonly Dictionary<string, WorkerTask> open = new(StringComparer.Ordinal);
    private readonly LinkedList<WorkerTask> over = [];
    private readonly SortedDictionary<string, ScheduleState> schedules = new(StringComparer.Ordinal);

    /// <summary>The allowed transitions of a task. Null means that the task does not exist yet.</summary>
    public static IReadOnlySet<(TaskPhase? From, TaskPhase To)> Transitions { get; } = new HashSet<(TaskPhase?, TaskPhase)>
    {
        (null, TaskPhase.Intended),
        (TaskPhase.Intended, TaskPhase.Started),
        // A task that an earlier incarnation started runs again under the same key.
        (TaskPhase.Started, TaskPhase.Started),
        (TaskPhase.Started, TaskPhase.Done),
        (TaskPhase.Started, TaskPhase.InDoubt),
        (TaskPhase.Started, TaskPhase.Intended),
        (TaskPhase.Started, TaskPhase.Failed),
        (TaskPhase.InDoubt, TaskPhase.Done),
        (TaskPhase.InDoubt, TaskPhase.Intended),
        (TaskPhase.Failed, TaskPhase.Intended),
    };

    /// <summary>The number of the worker's latest incarnation.</summary>
    public ulong Incarnation { get; private set; }

    /// <summary>Whether the last incarnation stopped gracefully. True before the first incarnation.</summary>
    public bool EndedInOrder { get; private set; } = true;

    /// <summary>The number of incarnations that did not stop gracefully.</summary>
    public ulong Crashes { get; private set; }

    /// <summary>The total number of completed tasks.</summary>
    public ulong Done { get; private set; }

    /// <summary>The total number of tasks given up as failed.</summary>
    public ulong Failed { get; private set; }

    /// <summary>The total accounted size of the open tasks.</summary>
    public long OpenBytes { get; private set; }

    public IReadOnlyCollection<WorkerTask> Open => open.Values;

    /// <summary>The finished tasks, oldest first.</summary>
    public IReadOnlyCollection<WorkerTask> Over => over;

    public IReadOnlyCollection<ScheduleState> Schedules => schedules.Values;

    /// <inheritdoc cref="TaskBookState.Order"/>
    public WorkerOrdered Order { get; private set; } = WorkerOrdered.None;

    /// <inheritdoc cref="TaskBookState.Tuning"/>
    public WorkerTuned Tuning { get; private set; } = WorkerTuned.None;

    public TaskBookState State => new(
        Incarnation, EndedInOrder, Crashes, Done, Failed, [.. open.Values.OrderBy(task => task.Id, StringComparer.Ordinal)], [.. over],
        [.. schedules.Values])
    {
        Order = Order,
        Tuning = Tuning,
    };

    /// <summary>Returns the open or retained task with this id, or null if there is none.</summary>
    public WorkerTask? Find(string id) => open.TryGetValue(id, out var task) ? task : over.FirstOrDefault(t => t.Id == id);

    /// <exception cref="InvalidOperationException">The event is not allowed in the current state.</exception>
    public void Apply(ITaskEvent e)
    {
        switch (e)
        {
            case IncarnationBegun begun:
                if (!EndedInOrder) Crashes++;
                (Incarnation, EndedInOrder) = (begun.Incarnation, false);
                break;
            case IncarnationEnded:
                EndedInOrder = true;
                break;
            case TaskRecorded recorded:
                Apply(recorded.Task);
                break;
            case ScheduleRecorded recorded:
                schedules[recorded.Schedule.Name] = new ScheduleState(recorded.Schedule, recorded.LastMs);
                break;
            case ScheduleDropped dropped:
                schedules.Remove(dropped.Name);
                break;
            case TasksForgotten forgotten:
                while (over.First is { } oldest && oldest.Value.EndedAtMs < forgotten.BeforeMs) over.RemoveFirst();
                break;
            case WorkerOrdered order:
                Order = order;
                break;
            case WorkerTuned tuning:
                Tuning = tuning;
                break;
            case TaskBookSaved saved:
                Load(saved.State);
                break;
            default:
                throw new InvalidOperationException($"{e.GetType().Name} is no event of tasks");
        }
    }

    private void Apply(WorkerTask task)
    {
        var before = Find(task.Id);
        if (!Transitions.Contains((before?.Phase, task.Phase)))
            throw new InvalidOperationException(
                $"task {task.Id} cannot become {task.Phase} when it is {before?.Phase.ToString() ?? "new"}");
        if (open.Remove(task.Id)) OpenBytes -= Invariant.Present(before, "an open task is in the book").Size;
        else if (before is not null) over.Remove(before);
        if (task.Schedule.Length > 0 && schedules.TryGetValue(task.Schedule, out var schedule) && task.OccurrenceMs > schedule.LastMs)
            schedules[task.Schedule] = schedule with { LastMs = task.OccurrenceMs };
        if (!task.IsOver)
        {
            open.Add(task.Id, task);
            OpenBytes += task.Size;
            return;
        }

        if (task.Phase == TaskPhase.Done) Done++;
        else Failed++;
        over.AddLast(task);
        if (over.Count > History) over.RemoveFirst();
    }

    private void Load(TaskBookState state)
    {
        open.Clear();
        over.Clear();
        schedules.Clear();
        (Incarnation, EndedInOrder, Crashes, Done, Failed) =
            (state.Incarnation, state.EndedInOrder, state.Crashes, state.Done, state.Failed);
        foreach (var task in state.Open) open.Add(task.Id, task);
        foreach (var task in state.Over) over.AddLast(task);
        foreach (var schedule in state.Schedules) schedules.Add(schedule.Schedule.Name, schedule);
        Order = state.Order;
        Tuning = state.Tuning;
        OpenBytes = state.Open.Sum(task => task.Size);
    }
}
