using System.Text;
using System.Text.Json;
using Akka.Actor;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Agents.Sightings;
using Vivim.Extensions;
using Vivim.Protocol;

namespace Vivim.Agents.Health;

/// <summary>A worker's configuration by the settings, and an instance that never runs.</summary>
internal sealed record DeclaredWorker(WorkerConfig Config, ServiceWorker Worker);

/// <summary>
/// Reaches the workers and the <see cref="NodeEndpoint"/>s of all nodes. Refuses with NOT_READY until this node hosts
/// workers. Thread-safe.
/// </summary>
internal sealed class ClusterAccess(IExpectedNodes nodes, Offered<NodeWorkers> workers, TimeProvider clock)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan TaskPollInterval = TimeSpan.FromMilliseconds(200);

    /// <inheritdoc cref="Actors.MemberVersions.AreMixed"/>
    public required Func<bool> IsUpgrading { private get; init; }

    /// <summary>
    /// Reads all nodes, and then their workers. Silence is a reading too. The workers of a node that is still starting are
    /// left alone, because a question would place a stand-in for each on another node until the next rebalancing.
    /// </summary>
    public async Task<ClusterMetrics> CollectMetrics(CancellationToken cancellation)
    {
        var readings = await Task.WhenAll(nodes.Expected().Select(node => ReadNode(node.Name, node.IsUp, cancellation)));
        var hosts = readings.Where(node => node.Metrics is { IsStarting: false }).Select(node => node.Name).ToHashSet();
        var registry = workers.Value.Registry;
        var ids = (await ListWorkers(cancellation)).Where(id => registry.HostOf(id) is not { } host || hosts.Contains(host));
        return new ClusterMetrics(readings, await Task.WhenAll(ids.Select(id => ReadWorker(id, cancellation))));
    }

    /// <inheritdoc cref="NodeWorkers.Ids"/>
    public Task<IReadOnlyList<string>> ListWorkers(CancellationToken cancellation) => workers.Value.Ids(cancellation);

    /// <summary>Reads a worker that <see cref="ListWorkers"/> has named.</summary>
    public async Task<WorkerReading> ReadWorker(string id, CancellationToken cancellation)
    {
        try
        {
            var report = await workers.Value.Region.Ask<WorkerReport>(new ReadWorker(id), AnswerTimeout, cancellation);
            var cause = PrintableText.Of(
                report.State == WorkerState.Running ? report.Health.Message : report.Note, NodeEndpoint.MaxCauseLength);
            return new WorkerReading(id, report.State, report.Health.Status, cause, report.Metrics.InDoubt)
            {
                TasksWaiting = report.Metrics.Waiting,
                Node = report.Node,
                Controls = report.Controls,
            };
        }
        catch (Exception e) when (e is AskTimeoutException or InvalidOperationException)
        {
            // The worker is moving, or the node that it is bound to has just left.
            return new WorkerReading(id, State: null, HealthStatus.Unknown, Cause: "", TasksInDoubt: 0);
        }
    }

    /// <summary>Returns once the restart has begun.</summary>
    public Task RestartWorker(string id, string by, CancellationToken cancellation) =>
        workers.Value.Region.Ask<WorkerReport>(new RestartWorker(id, by), AnswerTimeout, cancellation);

    /// <summary>Has a worker measure its signs now. A later reading has them.</summary>
    public void Probe(string id)
    {
        if (!IsUpgrading()) workers.Value.Region.Tell(new ProbeWorker(id), ActorRefs.NoSender);
    }

    /// <summary>Returns what a worker declares, without asking it. Null if there can be no such worker.</summary>
    public DeclaredWorker? Describe(string id) =>
        workers.Value.Registry.ConfigOf(id) is { } config ? new(config, workers.Value.Registry.Create(config)) : null;

    /// <exception cref="NothingDoneException">The worker refuses.</exception>
    public async Task Tune(TuneWorker change, CancellationToken cancellation)
    {
        RequireOneVersion();
        var answer = await workers.Value.Region.Ask<TuneAnswer>(change, AnswerTimeout, cancellation);
        if (answer.Refusal.Length > 0) throw new NothingDoneException(answer.Refusal);
    }

    /// <summary>Sets the number of workers of a worker's type, and returns the former one.</summary>
    /// <exception cref="NothingDoneException">The type does not scale so.</exception>
    public async Task<int> Scale(string worker, int count, string by, CancellationToken cancellation)
    {
        if (workers.Value.Registry.TypeOf(worker) is not { Scale: not null, Name: var type })
        {
            throw new NothingDoneException($"the type of {worker} does not scale");
        }

        RequireOneVersion();
        var region = workers.Value.Region;
        var before = await region.Ask<ScaleReport>(new ReadScale(type), AnswerTimeout, cancellation);
        var suggestion = new SetScale(type, count, by) { IsSuggestion = true };
        var after = await region.Ask<ScaleReport>(suggestion, AnswerTimeout, cancellation);
        return after.Refusal.Length == 0 ? before.State.Count : throw new NothingDoneException(after.Refusal);
    }

    /// <summary>Begins to move a worker to a node or, with an empty name, back to its usual place.</summary>
    /// <exception cref="NothingDoneException">The worker cannot run there.</exception>
    public void Move(string worker, string node)
    {
        if (workers.Value.Registry.TypeOf(worker) is not { IsMovable: true })
        {
            throw new NothingDoneException($"{worker} cannot move");
        }

        if (node.Length > 0) RequireUp(node);
        RequireOneVersion();
        var message = CreateMessage(WorkerMessage.Everyone, NodeEndpoint.PlaceWorker, new Placement(worker, node));
        workers.Value.Bus.Broadcast(message, NodeEndpoint.TypeName);
    }

    /// <exception cref="NothingDoneException">The node is absent.</exception>
    public Task<NodeUsage> ReadUsage(string node, CancellationToken cancellation)
    {
        RequireUp(node);
        RequireOneVersion();
        return Request<NodeUsage>(node, NodeEndpoint.MeasureUsage, "", cancellation);
    }

    /// <summary>Has all nodes tell other operators of some sightings, and returns the best tally that any has of each.</summary>
    public async Task<List<Tally>> ExchangeSightings(IReadOnlyList<Sighting> own, CancellationToken cancellation)
    {
        if (IsUpgrading()) return [];
        var answers = await Task.WhenAll(ListUp().Select(Exchange));
        var strongestFirst = answers.SelectMany(all => all).OrderByDescending(tally => tally.Power);
        return [.. strongestFirst.DistinctBy(tally => (tally.Kind, tally.Subject))];

        async Task<List<Tally>> Exchange(string node)
        {
            try
            {
                return await Request<List<Tally>>(node, NodeEndpoint.ExchangeSightings, Sighting.Encode(own), cancellation);
            }
            catch (WorkerRequestException)
            {
                // A silent node is an issue of its own.
                return [];
            }
        }
    }

    /// <summary>Has a worker run a job once for a key, and waits for its outcome.</summary>
    /// <exception cref="NothingDoneException">The worker refuses, or its attempt has failed. It may retry.</exception>
    public async Task<string> RunJob(string worker, string job, string key, CancellationToken cancellation)
    {
        var id = $"agent-{job}-{Hash256.Of(Encoding.UTF8.GetBytes(key)).ToString()[..16]}";
        var submit = new SubmitTask(worker, id, job, Argument: "", clock.GetUtcNow().ToUnixTimeMilliseconds());
        while (true)
        {
            // Submitting a task again returns its state.
            var answer = await workers.Value.Region.Ask<TaskAnswer>(submit, AnswerTimeout, cancellation);
            switch (answer.Task)
            {
                case null:
                    throw new NothingDoneException($"{worker} refuses the job {job}: {answer.Message}");
                case { Phase: TaskPhase.Done } done:
                    return done.Outcome;
                case { Phase: not TaskPhase.Started, Outcome: [_, ..] cause }:
                    throw new NothingDoneException(
                        $"{worker} has failed at {job}: {cause}; see: vivim workers tasks {worker}");
            }

            await Task.Delay(TaskPollInterval, clock, cancellation);
        }
    }

    /// <summary>Reads a node that measures its disk, backups and deliveries.</summary>
    /// <exception cref="NothingDoneException">It is absent or silent.</exception>
    public async Task<NodeMetrics> RequireMetrics(string node, CancellationToken cancellation) =>
        (await ReadNode(node, nodes.Expected().Contains((node, IsUp: true)), cancellation)).Metrics
        ?? throw new NothingDoneException($"no node {node} answers; see: vivim nodes list");

    /// <summary>Sends a node a request about one of its peers, or about another operator.</summary>
    /// <exception cref="WorkerRequestException">The node has not answered.</exception>
    public async Task<LinkAnswer> AskAboutLink(string node, string type, string other, CancellationToken cancellation) =>
        nodes.Expected().Contains((node, IsUp: true))
            ? await Request<LinkAnswer>(node, type, other, cancellation)
            : new LinkAnswer(Problem: $"no node {node} is up; see: vivim nodes list");

    private IEnumerable<string> ListUp() => nodes.Expected().Where(node => node.IsUp).Select(node => node.Name);

    private void RequireOneVersion()
    {
        if (IsUpgrading()) throw new NothingDoneException("this waits until all nodes have the same version");
    }

    private void RequireUp(string node)
    {
        if (ListUp().Contains(node)) return;
        throw new NothingDoneException($"no node {node} is up; there are: {string.Join(", ", ListUp())}");
    }

    private async Task<NodeReading> ReadNode(string name, bool isUp, CancellationToken cancellation)
    {
        try
        {
            var metrics = isUp ? await Request<NodeMetrics>(name, NodeEndpoint.Measure, "", cancellation) : null;
            return new NodeReading(name, isUp, metrics);
        }
        catch (WorkerRequestException)
        {
            return new NodeReading(name, isUp, Metrics: null);
        }
    }

    private async Task<T> Request<T>(string node, string type, object argument, CancellationToken cancellation)
    {
        var request = CreateMessage(NodeEndpoint.GetAddress(node), type, argument);
        var answer = await workers.Value.Bus.Request(request).WaitAsync(cancellation);
        return JsonSerializer.Deserialize<T>(answer.Payload.Span)!;
    }

    private WorkerMessage CreateMessage(string to, string type, object argument) => new(
        Id: $"{Guid.NewGuid():n}",
        From: NodeEndpoint.TypeName,
        to,
        type,
        JsonSerializer.SerializeToUtf8Bytes(argument),
        MessagePriority.Normal,
        AnswerTimeout,
        CorrelationId: null,
        clock.GetUtcNow());
}
