using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Answers;

/// <summary>What the ledger must know of an answer that is being read.</summary>
internal sealed class AnswerProgress
{
    /// <summary>The final count. A count that the provider sends along the way is not kept here.</summary>
    public V1.AiUsage? Usage { get; set; }

    /// <summary>The service tier that the provider says it has used.</summary>
    public string? ServiceTier { get; set; }

    /// <summary>Whether the model has written anything. An error before that costs nothing.</summary>
    public bool HasOutput { get; set; }

    /// <summary>Null until the model has stopped.</summary>
    public Finish? Finish { get; set; }

    /// <summary>The provider's own word for <see cref="Finish"/>.</summary>
    public string? NativeFinish { get; set; }

    /// <summary>Whether the provider has announced the end of its stream.</summary>
    public bool IsOver { get; set; }
}
