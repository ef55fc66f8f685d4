using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;

namespace Vivim.Agents.Wiring;

/// <summary>What agents use of the part <c>ai</c>.</summary>
internal sealed record AiAccess(ModelAccess Models, AiRequests Requests, Toolbox Toolbox, ApiKeys Keys, KeyLedger Ledger);
