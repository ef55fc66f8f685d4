using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Answers;

/// <summary>What the ledger must know of an answer that is being read.</summary>
internal sealed class AnswerProgress
{
    /// <summary>The final count. A count that the provider sends along the way is not kept here.</summary>
    public V1.AiUsage? Usage { get; set; }

    /// <summary>The last count that came before the model had stopped.</summary>
    public V1.AiUsage? RunningUsage { get; set; }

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

    /// <summary>Records a count. Some providers count as they go, and only a count at the end is the whole.</summary>
    public void Count(V1.AiUsage? usage)
    {
        if (Finish is null) RunningUsage = usage ?? RunningUsage;
        else Usage = usage ?? Usage;
    }

    /// <summary>
    /// The provider has said all. If it has given a count but no reason for stopping, that count is final.
    /// </summary>
    public void Conclude()
    {
        IsOver = true;
        if (Finish is not null || RunningUsage is null) return;
        Usage = RunningUsage;
        Finish = HasOutput ? Answers.Finish.Stop : Answers.Finish.Failure;
    }
}
