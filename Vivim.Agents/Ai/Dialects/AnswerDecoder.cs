using System.Security.Cryptography;
using System.Text.Json;
using Vivim.Agents.Ai.Answers;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Reads one answer in a provider's protocol, whole or streamed.</summary>
internal abstract class AnswerDecoder
{
    /// <summary>Begins the ids that the node makes up for tool calls.</summary>
    public const string OwnIdPrefix = "call_vivim";

    private readonly HashSet<string> toolCallIds = [];

    public AnswerProgress Progress { get; } = new();

    /// <summary>Whether only the first tool call is passed on. The model can make the others in its next turn.</summary>
    public bool IsLimitedToOneCall { get; set; }

    /// <summary>What has been read. The caller empties the list.</summary>
    public List<AnswerPart> Parts { get; } = [];

    /// <summary>Reads a whole answer, or the next message of a stream.</summary>
    public abstract void Read(JsonElement message);

    /// <summary>Adds the parts that have waited for the answer's end.</summary>
    public virtual void Flush()
    {
    }

    public static string CreateToolCallId() => OwnIdPrefix + RandomNumberGenerator.GetHexString(24, lowercase: true);

    protected void AddText(TextKind kind, string? text)
    {
        if (string.IsNullOrEmpty(text)) return;
        Progress.HasOutput = true;
        Parts.Add(new TextDelta(kind, text));
    }

    /// <summary>Clients match results to calls by id, so a missing or repeated id is replaced.</summary>
    protected void AddToolCall(string? id, string? name, string arguments, string? signature = null)
    {
        if (IsLimitedToOneCall && toolCallIds.Count > 0) return;
        if (string.IsNullOrEmpty(id) || toolCallIds.Contains(id)) id = CreateToolCallId();
        toolCallIds.Add(id);
        Progress.HasOutput = true;
        Parts.Add(new ToolCallPart(id, name ?? "", arguments.Length == 0 ? "{}" : arguments, signature));
    }

    /// <summary>
    /// A reason that is newer than the table counts as a stop. The caller gets the provider's word too.
    /// </summary>
    protected void SetFinish(string? reason, IReadOnlyDictionary<string, Finish> reasons)
    {
        if (string.IsNullOrEmpty(reason)) return;
        Progress.NativeFinish = reason;
        Progress.Finish = reasons.GetValueOrDefault(reason, Finish.Stop);
    }
}
