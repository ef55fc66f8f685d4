using System.Text;
using System.Text.Json;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Memory;

/// <summary>An agent's memory of what it has done. Its record lists the ids, and the log has the rest.</summary>
internal static class RecentActs
{
    private const int MaxActs = 40;
    private const int MaxArgumentsLength = 500;
    private const int MaxResultLength = 200;

    /// <summary>Adds new decisions to the acts that an agent remembers.</summary>
    public static void Remember(AgentTables tables, string agent, IEnumerable<Decision> decisions)
    {
        var acts = decisions.Where(IsAct).Select(decision => decision.Id).ToList();
        if (acts.Count == 0) return;
        tables.Agents.Update(agent, record =>
        {
            var recent = ListIds(tables, record).Union(acts).Order().TakeLast(MaxActs).ToList();
            record.RecentActs.Clear();
            record.RecentActs.AddRange(recent);
        });
    }

    /// <summary>Reads the newest acts that fit a size, oldest first, in their present state.</summary>
    /// <param name="except">The decisions that the conversation itself tells of.</param>
    public static List<JsonElement> Read(AgentTables tables, string agent, IEnumerable<long> except, long maxBytes)
    {
        List<JsonElement> acts = [];
        foreach (var id in ListIds(tables, tables.Agents.Get(agent)).Except(except).OrderDescending())
        {
            if (tables.Decisions.Find(id) is not { } decision) continue;
            var act = Describe(decision);
            maxBytes -= Encoding.UTF8.GetByteCount(act.GetRawText());
            if (maxBytes < 0) break;
            acts.Insert(0, act);
        }

        return acts;
    }

    /// <summary>What it has written to one person in private must not reach a prompt that another can sway.</summary>
    private static bool IsAct(Decision decision) =>
        decision is { Call: not null, State: not DecisionState.Refused, FailedReviews: 0, Task.IsPrivate: false }
        && !decision.BeginsTask();

    /// <summary>Data written by 0.1 has no list, so its acts are looked for among the agent's last entries.</summary>
    private static IEnumerable<long> ListIds(AgentTables tables, AgentRecord record) => record.RecentActs.Count > 0
        ? record.RecentActs
        : tables.Log.List(new() { Agent = record.Name }, limit: 5 * MaxActs)
            .Select(entry => entry.Decision)
            .Where(decision => decision is not null && IsAct(decision))
            .Select(decision => decision.Id);

    private static JsonElement Describe(Decision act) => SocialJson.Serialize(new
    {
        Time = SocialJson.FormatTime(act.CreatedMs),
        act.Call.Tool,
        Arguments = Shorten(act.Call.Arguments, MaxArgumentsLength),
        State = KebabCase.Of($"{act.State}"),
        Note = act.Note.Length > 0 ? PrintableText.Of(act.Note, MaxResultLength) : null,
        UntrustedResult = act.Result.Length > 0 ? Shorten(act.Result, MaxResultLength) : null,
    });

    /// <summary>JSON that fits stays JSON, because as a string its quotes would be escaped.</summary>
    private static object Shorten(string json, int maxLength)
    {
        var value = ToolJson.TryRead(json);
        if (value.ValueKind == JsonValueKind.Undefined) return PrintableText.Of(json, maxLength);
        var compact = SocialJson.Write(value);
        return compact.Length <= maxLength ? value : PrintableText.Of(compact, maxLength);
    }
}
