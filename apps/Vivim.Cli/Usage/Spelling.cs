namespace Vivim.Cli.Usage;

/// <summary>Finds the word that a typing error was meant to be.</summary>
internal static class Spelling
{
    /// <summary>
    /// Returns the candidates with the fewest edits, or else those that the word begins. Empty if none is near.
    /// </summary>
    public static List<string> FindNearest(string word, IEnumerable<string> candidates)
    {
        var typed = word.ToLowerInvariant();
        var limit = typed.Length <= 4 ? 1 : 2;
        var comparable = candidates.Distinct().ToList();
        var nearest = comparable
            .Where(candidate => Math.Abs(candidate.Length - typed.Length) <= limit)
            .GroupBy(candidate => CountEdits(typed, candidate))
            .Where(group => group.Key <= limit)
            .MinBy(group => group.Key);
        return nearest?.ToList()
            ?? comparable.FindAll(candidate => typed.Length >= 3 && candidate.StartsWith(typed, StringComparison.Ordinal));
    }

    /// <summary>The optimal string alignment distance: two swapped letters are one edit.</summary>
    private static int CountEdits(string from, string to)
    {
        var edits = new int[from.Length + 1][];
        for (var i = 0; i <= from.Length; i++)
        {
            edits[i] = new int[to.Length + 1];
            for (var j = 0; j <= to.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    edits[i][j] = i + j;
                    continue;
                }

                var replaced = edits[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                edits[i][j] = Math.Min(replaced, Math.Min(edits[i - 1][j], edits[i][j - 1]) + 1);
                var isSwap = i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1];
                if (isSwap) edits[i][j] = Math.Min(edits[i][j], edits[i - 2][j - 2] + 1);
            }
        }

        return edits[^1][^1];
    }
}
