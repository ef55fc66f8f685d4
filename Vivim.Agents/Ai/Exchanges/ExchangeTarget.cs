using Vivim.Agents.Ai.Providers;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>Where an attempt goes, and how many tokens it may produce.</summary>
internal sealed record ExchangeTarget(Provider Provider, string Model, int OutputLimit, bool IsEmbedded);
