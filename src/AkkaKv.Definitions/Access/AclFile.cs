using System.Text;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>Reads and writes the ACL file format: one line "user NAME rules…" per user.</summary>
public static class AclFile
{
    /// <summary>Validates the text of an ACL file. Returns Redis's error text, or null if it is valid.</summary>
    /// <param name="name">The ACL file's name, for the error message.</param>
    /// <param name="text">The ACL file's text; each character is one byte.</param>
    public static string? Check(string name, string text)
    {
        Parse(new AccessControl(CommandTable.Default), name, text, out string errors);
        return errors.Length == 0 ? null : errors;
    }

    /// <summary>Encodes text as UTF-8 with one character per byte, the form in which user names and rules are stored.</summary>
    public static string AsBytes(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    /// <summary>Validates a user's space-separated rules. Returns the error, or null.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="rules">The user's ACL rules, separated by spaces.</param>
    /// <param name="table">The commands that the rules can name.</param>
    public static string? CheckUser(string name, string rules, CommandTable table) => CheckUser(name, rules, table, out _);

    /// <summary>Validates a user's rules, and also returns the invalid rule if it allows or denies commands. Other rules may hold a password.</summary>
    public static string? CheckUser(string name, string rules, CommandTable table, out string? invalidCommandRule)
    {
        invalidCommandRule = null;
        if (name.Length == 0 || AclByteStringConverter.HasSpaces(name))
        {
            return "Usernames can't contain spaces or null characters";
        }

        AclUser user = new(name, table);
        string? error = AclUserRules.ApplyAll(user, Words(rules), out string invalid);
        invalidCommandRule = error is not null && invalid is ['+' or '-', ..] ? invalid : null;
        return error;
    }

    /// <summary>Splits a line of an ACL file at spaces.</summary>
    internal static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Parses the users of an ACL file; <paramref name="errors"/> is empty if the file is valid.</summary>
    internal static List<AclUser> Parse(AccessControl access, string name, string text, out string errors)
    {
        StringBuilder found = new();
        List<AclUser> users = [];
        string[] lines = text.Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            string[] words = lines[i].Trim().Split(' ');
            if (words is [""])
            {
                continue;
            }

            if (words[0] != "user" || words.Length < 2)
            {
                found.Append($"{name}:{i + 1} should start with user keyword followed by the username. ");
            }
            else if (AclByteStringConverter.HasSpaces(words[1]))
            {
                found.Append($"'{name}:{i + 1}: username '{words[1]}' contains invalid characters. ");
            }
            else if (users.Any(user => user.Name == words[1]))
            {
                found.Append($"WARNING: Duplicate user '{words[1]}' found on line {i + 1}. ");
            }
            else
            {
                AclUser user = access.Create(words[1]);
                if (AclUserRules.ApplyAll(user, words[2..], out string rule) is { } error)
                {
                    found.Append(Describe($"{name}:{i + 1}", rule, error));
                }

                users.Add(user);
            }
        }

        if (found.Length > 0)
        {
            found.Append("WARNING: ACL errors detected, no change to the previously active ACL rules was performed");
        }

        errors = found.ToString();
        return users;
    }

    /// <summary>Formats all users as the text of an ACL file.</summary>
    internal static string Format(AccessControl access) =>
        string.Concat(access.Users.Select(access.Files.ForSaving).Select(user => $"user {user.Name} {RulesOf(access, user)}\n"));

    /// <summary>Formats a user's rules as they are saved.</summary>
    internal static string RulesOf(AccessControl access, AclUser user) =>
        AclUserRules.Describe(user, access.RepliesAsRedis8 ? AclRuleFormat.Given : AclRuleFormat.Portable, access.RepliesAsRedis8);

    /// <summary>An error message quotes an ACL rule only if it names an unknown command or category; other rules might contain secrets.</summary>
    private static string Describe(string location, string rule, string error) =>
        error == AclSelectorRuleParser.Unknown ? $"{location}: Error in applying operation '{rule}': {error}. "
        : error.StartsWith("Unmatched", StringComparison.Ordinal) ? $"{location}: Unmatched parenthesis in selector definition."
        : $"{location}: {error}. ";
}
