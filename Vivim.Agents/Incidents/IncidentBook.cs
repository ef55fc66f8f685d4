using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Incidents;

/// <summary>Keeps the cluster's incidents, and shows them to operators as agents.proto describes. Thread-safe.</summary>
public sealed class IncidentBook
{
    private const int MaxActs = 10;

    private readonly AgentStore store;

    internal IncidentBook(AgentStore store) => this.store = store;

    /// <summary>Lists incidents, newest first.</summary>
    public Task<ListIncidentsResponse> List(ListIncidentsRequest request, CancellationToken cancellation)
    {
        var limit = RequestFields.ValidateLimit(request.Limit);
        return store.ReadForCaller(
            tables => new ListIncidentsResponse
            {
                Incidents = { tables.Incidents.List(request, limit).Select(incident => AddActs(tables, incident)) },
            },
            cancellation);
    }

    /// <summary>Shows one incident.</summary>
    public Task<Incident> Get(long id, CancellationToken cancellation) =>
        store.ReadForCaller(tables => AddActs(tables, Require(tables, id)), cancellation);

    /// <summary>Returns the id of the task in which a model investigates an incident.</summary>
    internal static string NameInvestigation(long incident) => $"investigate/{incident}";

    /// <summary>The acts come from the log, so no model can claim or hide one.</summary>
    internal static Incident AddActs(AgentTables tables, Incident incident)
    {
        var untilMs = incident.ResolvedMs == 0 ? long.MaxValue : incident.ResolvedMs;
        var acts = tables.Decisions.ListActs([incident.Problem, NameInvestigation(incident.Id)], incident.OpenedMs, untilMs)
            .TakeLast(MaxActs)
            .Select(decision => new IncidentAct
            {
                Decision = decision.Id,
                Call = decision.Call,
                State = decision.State,
                Note = decision.Note,
                UndoneBy = tables.Decisions.Find(decision.UndoneBy) is { State: DecisionState.Done } undo ? undo.Id : 0,
            });
        return new Incident(incident) { Acts = { acts } };
    }

    /// <inheritdoc cref="IncidentCore.Compare"/>
    /// <returns>The open incidents, with their acts.</returns>
    internal async Task<List<Incident>> Update(
        IReadOnlyList<Incident> lasting, IReadOnlySet<string> present, CancellationToken cancellation)
    {
        if (await store.Read(tables => Compare(tables).Count > 0, cancellation))
        {
            await store.Write(tables => Compare(tables).ForEach(change => tables.Incidents.Save(change.Incident, change.IsNews)));
        }

        return lasting.Count == 0
            ? []
            : await store.Read(tables => tables.Incidents.ListOpen().ConvertAll(one => AddActs(tables, one)), cancellation);

        List<IncidentChange> Compare(AgentTables tables) =>
            IncidentCore.Compare(tables.Incidents.ListOpen(), lasting, present, tables.NowMs);
    }

    /// <summary>Adds a model's findings to an incident, in place of earlier ones.</summary>
    internal Task Annotate(long id, IncidentAnalysis analysis) => store.Write(
        tables => tables.Incidents.Save(new Incident(Require(tables, id)) { Analysis = analysis }, isNews: true));

    private static Incident Require(AgentTables tables, long id) => tables.Incidents.Find(id)
        ?? throw ErrorReason.IncidentUnknown.Because($"there is no incident {id}; see: vivim agents incidents");
}
