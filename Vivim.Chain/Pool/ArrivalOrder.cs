namespace Vivim.Chain.Pool;

/// <summary>
/// Brings each origin's answers back into the order of its questions. Several verifiers answer for one client, and a nonce that overtakes
/// the one before it would have a gap. No origin waits for another origin's answers.
/// </summary>
/// <typeparam name="T">An answer.</typeparam>
internal sealed class ArrivalOrder<T>
    where T : class
{
    private readonly List<(long Number, string Origin)> open = [];
    private readonly SortedDictionary<long, T?> early = [];
    private long asked;

    /// <summary>A question is asked.</summary>
    /// <returns>Its number, which its answer must bring.</returns>
    public long Ask(string origin)
    {
        open.Add((asked, origin));
        return asked++;
    }

    /// <summary>An answer has come.</summary>
    /// <param name="answer">Null where there is none: the others need not wait for it.</param>
    /// <returns>The answers that are due now, in order.</returns>
    public IReadOnlyList<T> Answer(long number, T? answer)
    {
        early[number] = answer;
        var origin = open.Find(question => question.Number == number).Origin;
        var ready = new List<T>();
        foreach (var due in open.FindAll(question => question.Origin == origin))
        {
            if (!early.Remove(due.Number, out var next)) break;
            open.Remove(due);
            if (next is not null) ready.Add(next);
        }

        return ready;
    }

    /// <summary>Takes back the answers that wait for earlier ones, to have their questions asked again under the same numbers.</summary>
    public IReadOnlyList<T> TakeWaiting()
    {
        var waiting = early.Where(answer => answer.Value is not null).ToList();
        foreach (var (number, _) in waiting) early.Remove(number);
        return [.. waiting.Select(answer => answer.Value!)];
    }
}
