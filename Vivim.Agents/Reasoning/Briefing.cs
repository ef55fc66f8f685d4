using System.Text.Json;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>What a model is told beside its task. It is looked up anew for each step.</summary>
/// <param name="Texts">The strangers' texts that the task is about.</param>
/// <param name="Rated">The agent's latest decisions with a bad rating, with their texts.</param>
/// <param name="Acts">A custom agent's recent acts, oldest first.</param>
internal sealed record Briefing(
    IReadOnlyList<TaskText> Texts, IReadOnlyList<Decision> Rated, IReadOnlyList<JsonElement> Acts, IReadOnlyList<Note> Notes);
