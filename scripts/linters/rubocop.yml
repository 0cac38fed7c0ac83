# RuboCop's default rules, with this project's quotes and lengths.
AllCops:
  TargetRubyVersion: 3.0
  NewCops: disable
  SuggestExtensions: false
Layout/LineLength:
  Max: 160
Metrics/MethodLength:
  Max: 20
Style/StringLiterals:
  EnforcedStyle: double_quotes
