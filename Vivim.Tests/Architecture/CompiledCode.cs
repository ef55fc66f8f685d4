using System.Collections.Concurrent;
using System.Reflection;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Vivim.Tests.Architecture;

/// <summary>Reads which types the compiled projects have, and what each of them uses.</summary>
internal static class CompiledCode
{
    /// <summary>
    /// From the top: a layer may use only those above it. A layer is a project, or a folder of one that stands by itself.
    /// </summary>
    public static readonly string[] Layers =
    [
        "Vivim.Protocol", "Vivim.Client", "Vivim.Sqlite", "Vivim.Mls", "Vivim.Sync", "Vivim.Devices",
        "Vivim.Ledger", "Vivim.Storage", "Vivim.Extensions",
        "Vivim.Actors",
        "Vivim.Transport.WebRtc", "Vivim.Transport",
        "Vivim.Chain", "Vivim.Chain.Governance", "Vivim.Chain.Trust",
        "Vivim.Social.Residents", "Vivim.Social", "Vivim.Social.Messaging", "Vivim.Social.Replicas",
        "Vivim.Social.Moderation", "Vivim.Social.WebPush",
        "Vivim.Agents.Ai", "Vivim.Agents", "Vivim.Agents.Assistants",
        "Vivim.Gateway", "Vivim.Testing", "Vivim.Cli", "Vivim.Simulator", "Vivim.Faults",
    ];

    public static readonly string[] Projects = [.. Layers.Where(layer => layer.Count('.') == 1)];

    private static readonly Dictionary<string, string> Assemblies = Projects.Append("Vivim.Tests")
        .ToDictionary(name => name, name => Path.Combine(AppContext.BaseDirectory, (name == "Vivim.Cli" ? "vivim" : name) + ".dll"));

    /// <summary>What each type names. Most tests ask for every type, and reading all method bodies takes seconds.</summary>
    private static readonly ConcurrentDictionary<string, string[]> NamesByType = new();

    public static AssemblyDefinition Load(string project) => AssemblyDefinition.ReadAssembly(Assemblies[project]);

    public static IEnumerable<TypeDefinition> Types(string project) => Load(project).MainModule.Types;

    public static string GetLayer(TypeDefinition type) =>
        Layers.Except(Projects).FirstOrDefault(folder => type.FullName.StartsWith($"{folder}.", StringComparison.Ordinal))
        ?? Assemblies.Single(project => project.Value == type.Module.FileName).Key;

    public static IEnumerable<Type> Reflected(params string[] projects) =>
        (projects.Length == 0 ? Projects : projects).SelectMany(project => Assembly.LoadFrom(Assemblies[project]).GetTypes());

    public static IEnumerable<string> Named(TypeDefinition type) =>
        NamesByType.GetOrAdd($"{type.Module.Name} {type.FullName}", static (_, one) => [.. ReadNames(one).Distinct()], type);

    private static IEnumerable<string> ReadNames(TypeDefinition type) =>
    [
        .. type.Interfaces.Select(i => i.InterfaceType).Append(type.BaseType).OfType<TypeReference>().SelectMany(Parts),
        .. type.Fields.SelectMany(f => Parts(f.FieldType)),
        .. type.Methods.SelectMany(Named),
        .. type.NestedTypes.SelectMany(ReadNames),
    ];

    private static IEnumerable<string> Named(MethodDefinition method)
    {
        IEnumerable<string> signature = [.. Parts(method.ReturnType), .. method.Parameters.SelectMany(p => Parts(p.ParameterType))];
        return method.HasBody
            ? [.. signature, .. method.Body.Variables.SelectMany(v => Parts(v.VariableType)), .. method.Body.Instructions.SelectMany(Named)]
            : signature;
    }

    private static IEnumerable<string> Named(Instruction instruction) => instruction.Operand switch
    {
        MethodReference method => [.. Parts(method.DeclaringType), $"{method.DeclaringType.FullName}.{method.Name}",
            .. Parts(method.ReturnType), .. method is GenericInstanceMethod generic ? generic.GenericArguments.SelectMany(Parts) : []],
        FieldReference field => [.. Parts(field.DeclaringType), .. Parts(field.FieldType)],
        TypeReference named => Parts(named),
        _ => instruction.OpCode.Code is Code.Ldc_R4 or Code.Ldc_R8 or Code.Conv_R4 or Code.Conv_R8 or Code.Conv_R_Un
            ? ["System.Double"]
            : [],
    };

    private static IEnumerable<string> Parts(TypeReference type) => type switch
    {
        GenericInstanceType generic => [generic.ElementType.FullName, .. generic.GenericArguments.SelectMany(Parts)],
        FunctionPointerType function => [.. Parts(function.ReturnType), .. function.Parameters.SelectMany(p => Parts(p.ParameterType))],
        TypeSpecification wrapped => Parts(wrapped.ElementType),
        _ => [type.FullName],
    };

    /// <summary>All that can be reached from a start in one step or more.</summary>
    public static HashSet<T> Reach<T>(T start, Func<T, IEnumerable<T>> next)
    {
        var (reached, open) = (new HashSet<T>(), new Stack<T>([start]));
        while (open.TryPop(out var at))
        {
            foreach (var found in next(at).Where(reached.Add)) open.Push(found);
        }

        return reached;
    }

    /// <summary>Those of the known types that a type uses.</summary>
    public static IEnumerable<TypeDefinition> Used(TypeDefinition type, Dictionary<string, TypeDefinition> known) =>
        Named(type).Select(name => known.GetValueOrDefault(name.Split('/')[0])).OfType<TypeDefinition>().Distinct();

    /// <summary>The types of projects that somebody has written, by their full names.</summary>
    public static Dictionary<string, TypeDefinition> Written(params IEnumerable<string> projects) => projects.SelectMany(Types)
        .Where(type => type.Namespace.Split('.') is ["Vivim", .., not "V1"])
        .ToDictionary(type => type.FullName);

    /// <summary>
    /// Where a type, with all that is nested in it and that the compiler made of it, names one of the types or namespaces.
    /// </summary>
    public static IEnumerable<string> UsesOf(TypeDefinition type, string[] forbidden) =>
        from name in Named(type)
        from prefix in forbidden
        where name == prefix || name.StartsWith(prefix + ".", StringComparison.Ordinal)
        select $"{type.FullName} uses {name}";
}
