using System.Text.Json.Nodes;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Answers;

/// <summary>
/// Puts one answer into the caller's protocol. Unless the caller streams, the only frame comes at the end.
/// </summary>
internal interface IAnswerWriter
{
    /// <summary>The response that has ended, if the protocol lets a later request refer to it.</summary>
    JsonObject? Response { get; }

    void Write(AnswerPart part, V1.AiCall call, List<AnswerFrame> frames);

    /// <param name="summary">The call's cost, and what is left of the limits.</param>
    void End(AnswerProgress progress, V1.AiCall call, JsonObject summary, List<AnswerFrame> frames);
}
