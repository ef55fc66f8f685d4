using Vivim.Protocol;

namespace Vivim.Actors.Workers;

/// <summary>Worker types have dependencies that can never be met.</summary>
public sealed class DependencyException(string message) : Exception(message);

/// <summary>Orders worker types so that each starts after its dependencies.</summary>
[Deterministic]
public static class StartOrder
{
    /// <summary>Returns the types in start order, breaking ties by name.</summary>
    /// <param name="dependencies">What each type depends on.</param>
    /// <exception cref="DependencyException">A dependency is missing or circular. The message names the types involved.</exception>
    public static IReadOnlyList<string> Of(IReadOnlyDictionary<string, IReadOnlyList<string>> dependencies)
    {
        foreach (var (type, needed) in dependencies.OrderBy(d => d.Key, StringComparer.Ordinal))
        {
            if (needed.FirstOrDefault(name => !dependencies.ContainsKey(name)) is { } missing)
                throw new DependencyException(
                    $"{type} depends on {missing}, which does not exist; "
                    + $"there are: {string.Join(", ", dependencies.Keys.Order(StringComparer.Ordinal))}");
        }

        var order = new List<string>();
        var path = new List<string>();
        foreach (var type in dependencies.Keys.Order(StringComparer.Ordinal)) Visit(type);
        return order;

        void Visit(string type)
        {
            if (order.Contains(type, StringComparer.Ordinal)) return;
            var start = path.IndexOf(type);
            if (start >= 0) throw new DependencyException($"these depend on each other: {string.Join(" -> ", path[start..].Append(type))}");
            path.Add(type);
            foreach (var needed in dependencies[type].Order(StringComparer.Ordinal)) Visit(needed);
            path.RemoveAt(path.Count - 1);
            order.Add(type);
        }
    }
}
