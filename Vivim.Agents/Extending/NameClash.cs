using Vivim.Actors.Parts;

namespace Vivim.Agents.Extending;

/// <summary>Finds the names that an extension shares with the node, or with another extension.</summary>
public static class NameClash
{
    /// <param name="kind">What the names stand for, such as "tool".</param>
    /// <param name="taken">The node's own names.</param>
    /// <exception cref="StartException">A loaded extension has a name that is taken.</exception>
    public static void Refuse(
        IEnumerable<ExtensionPlan> extensions, string kind, IEnumerable<string> taken, Func<ExtensionPlan, IEnumerable<string>> listNames)
    {
        var owners = taken.Distinct().ToDictionary(name => name, _ => "the node");
        foreach (var plan in extensions)
        {
            foreach (var name in listNames(plan))
            {
                var isFree = owners.TryAdd(name, plan.IsBuiltIn ? "the node" : $"the extension {plan.Name}");
                if (!isFree && !plan.IsBuiltIn) throw plan.Refuse($"{owners[name]} has the {kind} {name} already");
            }
        }
    }
}
