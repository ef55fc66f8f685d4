using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim agents incidents</c>: what has gone wrong, and what was done about it.</summary>
internal static class IncidentCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var id = new Argument<long?>("ID") { Description = "Show only this incident", Arity = ArgumentArity.ZeroOrOne };
        var open = new Option<bool>("--open") { Description = "Only those whose problem lasts" };
        var limit = LimitOption.Of("How many to list", usual: 10, AgentArguments.MaxPage);
        var before = AgentArguments.CreateBefore();
        var command = new Command("incidents", "Show the newest problems, what the agent did, and what you should do")
        {
            id, open, limit, before,
        };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            if (arguments.GetValue(id) is { } one)
            {
                var incident = await agents.GetIncidentAsync(new() { Id = one }, cancellationToken);
                context.ShowAnswer(incident, page => Write(page, incident));
                return;
            }

            var request = new V1.ListIncidentsRequest
            {
                Open = arguments.GetValue(open),
                Before = arguments.GetValue(before),
                Limit = (uint)arguments.GetValue(limit),
            };
            var list = await agents.ListIncidentsAsync(request, cancellationToken);
            context.ShowAnswer(list, page =>
            {
                if (list.Incidents.Count == 0) page.Line($"No incidents.");
                foreach (var incident in list.Incidents.Reverse()) Write(page, incident);
            });
            if (list.Incidents.Count == request.Limit)
            {
                context.Terminal.Remark($"For older incidents, add --before {list.Incidents[^1].Id}");
            }
        });
    }

    private static void Write(Page page, V1.Incident incident)
    {
        var isOpen = incident.ResolvedMs == 0;
        var end = isOpen ? "and lasts" : $"and ended at {UtcTime.Of(incident.ResolvedMs)}";
        page.Line($"Incident {incident.Id} began at {UtcTime.Of(incident.OpenedMs)}, {end}");
        WriteField("problem", [incident.Summary]);
        WriteField("evidence", incident.Evidence);
        WriteField("acts", incident.Acts.Select(Describe).DefaultIfEmpty("none"));
        if (isOpen) WriteField("next", [incident.Advice]);
        if (isOpen) WriteField("proposal", [incident.Draft]);
        if (incident.Analysis is not { } analysis) return;
        page.Line($"  A model has investigated. Check what it says before you follow it:");
        WriteField("cause", [analysis.Cause]);
        WriteField("evidence", analysis.Evidence);
        WriteField("advice", [analysis.Advice]);

        void WriteField(string name, IEnumerable<string> values)
        {
            foreach (var value in values.Where(value => value.Length > 0)) page.Line($"  {name,-8} {value}");
        }
    }

    private static string Describe(V1.IncidentAct act)
    {
        var note = act.Note.Length > 0 ? $" ({act.Note})" : "";
        var undone = act.UndoneBy != 0 ? $", and undone by decision {act.UndoneBy}" : "";
        return $"decision {act.Decision}, {DecisionOutput.Describe(act.Call)}: {act.State.ToWord()}{note}{undone}";
    }
}
